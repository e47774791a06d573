import { type Logger, silentLogger } from '../../../env/logger.ts'
import type { ConsoleLoader } from '../../embedded/control/context.ts'
import { EmbeddedBroker } from '../../embedded/embedded-broker.ts'
import { EmbeddedCluster } from '../../embedded/embedded-cluster.ts'
import type { BrokerOptions } from '../../embedded/options/start-options.ts'
import type { ExploreOptions } from '../exploration.ts'
import { needsCluster, type Plan } from '../planning/plan.ts'
import { SERVICE_LISTENER } from './probe.ts'

export const PARTITION_FACTOR = 3
const MAX_WARNINGS = 10
/** Members of consumer groups (KIP-848) learn of a rebalance only from a heartbeat. */
const CONFIG = {
  'group.consumer.heartbeat.interval.ms': '500',
  'group.consumer.min.heartbeat.interval.ms': '500',
}
/**
 * Lets consumers close and rejoin without waiting for a long poll, as in the profile `fast`. That profile's group
 * settings would change which member or heartbeat a disturbance affects.
 */
const SHORT_FETCHES = { 'samsa.fetch.idle.wait.ms': '25' }
/** A busy machine must not cause elections that are not in the plan, and replicas must follow a move quickly. */
const CLUSTER_CONFIG = {
  'broker.session.timeout.ms': '30000',
  'controller.quorum.request.timeout.ms': '10000',
  'replica.lag.time.max.ms': '30000',
  'replica.fetch.wait.max.ms': '100',
}

/**
 * Starts the broker or cluster of a trial. The second endpoint is the service's.
 * @param warnings receives the warnings in the brokers' log
 */
export function startBrokers(
  {
    run,
    port = 0,
    profile,
    config: given,
  }: Pick<ExploreOptions, 'run' | 'port' | 'profile' | 'config'>,
  plan: Plan,
  loadConsole: ConsoleLoader,
  warnings: Set<string>,
): Promise<EmbeddedBroker | EmbeddedCluster> {
  const warn: Logger['warn'] = ({ reason }, message) => {
    if (warnings.size < MAX_WARNINGS) warnings.add(reason ? `${message}: ${reason}` : message)
  }
  const logger = { ...silentLogger, warn, error: warn }
  const options: BrokerOptions = {
    profile: profile ?? 'test',
    controlPort: 0,
    schemaRegistry: true,
    logger,
  }
  const config: Record<string, string> = { ...CONFIG, ...(profile ? {} : SHORT_FETCHES), ...given }
  if (plan.some(({ kind }) => kind === 'partitions')) {
    config['num.partitions'] = `${PARTITION_FACTOR * Number(config['num.partitions'] ?? 1)}`
  }
  const [testPort, servicePort] = run === undefined ? [port, 0] : [0, port]
  if (plan.some(needsCluster)) {
    return EmbeddedCluster.start(
      { ...options, config: { ...CLUSTER_CONFIG, ...config } },
      loadConsole,
      {
        isForTests: true,
        ports: [testPort, 0, 0],
        extraListener: { name: SERVICE_LISTENER, port: servicePort },
      },
    )
  }
  config.listeners = `PLAINTEXT://localhost:${testPort},${SERVICE_LISTENER}://localhost:${servicePort}`
  config['listener.security.protocol.map'] = `PLAINTEXT:PLAINTEXT,${SERVICE_LISTENER}:PLAINTEXT`
  return EmbeddedBroker.start({ ...options, config }, loadConsole)
}
