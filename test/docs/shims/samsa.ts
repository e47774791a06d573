// Replaces `samsa` in snippets, and closes their brokers afterwards.
import {
  type BrokerOptions,
  type ClusterOptions,
  type RunningBroker,
  type RunningBrokers,
  type RunningCluster,
  startBroker as start,
  startCluster as startRealCluster,
  TestWarningsError,
} from '../../../src/index.ts'
import { registerCleanup, runCleanups } from './cleanups.ts'

export * from '../../../src/index.ts'

export async function startBroker(options?: BrokerOptions): Promise<RunningBroker> {
  return trackBrokers(await start(options))
}

export async function startCluster(options?: ClusterOptions): Promise<RunningCluster> {
  return trackBrokers(await startRealCluster(options))
}

function trackBrokers<T extends RunningBrokers>(brokers: T): T {
  const close = brokers.close.bind(brokers)
  // Disconnect clients first, so that they do not try to reconnect.
  brokers.close = async () => {
    await runCleanups('clients')
    await close().catch((error) => {
      if (!(error instanceof TestWarningsError)) throw error
      // A fragment can show a fault without a client that fires it. The page's test has to expect that.
      process.emitWarning(error.message)
    })
  }
  registerCleanup('brokers', () => brokers.close())
  return brokers
}
