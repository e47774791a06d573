// The public API of samsa/vitest, samsa/jest and samsa/node-test.
import type { RunningBroker } from '../../embedded/api/running-broker.ts'
import type { RunningCluster } from '../../embedded/api/running-cluster.ts'
import type { BrokerOptions, ClusterOptions } from '../../embedded/options/start-options.ts'
import type { Deferring, Sharing } from '../fixture/options.ts'

/** The address of the tests' broker. Importing this module has already put it into `KAFKA_BOOTSTRAP_SERVERS`. */
export declare const bootstrapServers: string

/**
 * Gives each test of the file or `describe` block a new broker, and sets the variables of `samsa exec`. A failing
 * test gets the broker's report.
 *
 *     const broker = useBroker()
 *
 * @returns a handle to the broker of the running test
 */
export declare function useBroker(options?: BrokerOptions & Sharing): RunningBroker & Deferring
/** Gives each test a new cluster. */
export declare function useBroker(options: ClusterOptions & Sharing): RunningCluster & Deferring
