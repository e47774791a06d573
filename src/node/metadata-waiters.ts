import type { BrokerLifecycle } from '../broker/cluster/broker-lifecycle.ts'
import { type Clock, pause } from '../env/time/clock.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { MetadataLoader, MetadataPublisher } from '../metadata/loader.ts'
import { recordVersions } from '../metadata/record-versions.ts'
import { type LeaderAndEpoch, NO_LEADER, type RaftClient } from '../raft/client.ts'
import type { RaftDriver } from '../raft/driver.ts'

const POLL_MS = 10
/** Maximum time in ms to wait for the quorum leader's high watermark. */
const CATCH_UP_MS = 10_000
/** Maximum time in ms to wait for a committed record, which does not arrive if the quorum has failed since. */
const UNFENCING_MS = 1000

/** Resolves when the quorum has a leader and the metadata is loaded up to the high watermark. */
export function metadataLoaded(loader: MetadataLoader, raft: RaftClient): Promise<void> {
  return new Promise((resolve) => {
    let hasLeader = false
    const waiter = {
      onMetadataUpdate: () => {},
      onControllerChange: ({ leaderId }: LeaderAndEpoch) => {
        hasLeader = leaderId !== NO_LEADER
      },
      onReached: (endOffset: number) => {
        if (!hasLeader || endOffset < (raft.highWatermark ?? Number.POSITIVE_INFINITY)) return
        loader.remove(waiter)
        resolve()
      },
    }
    loader.install(waiter)
  })
}

/**
 * Waits for a limited time until the metadata is loaded up to the leader's high watermark. A follower's own high
 * watermark starts at its latest snapshot.
 *
 * @returns whether the metadata has caught up
 */
export async function metadataCaughtUp(
  loader: MetadataLoader,
  raft: RaftDriver,
  clock: Clock,
): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < CATCH_UP_MS; waitedMs += POLL_MS) {
    const highWatermark = leaderHighWatermark(raft)
    if (highWatermark > 0) {
      await offsetLoaded(loader, highWatermark - 1)
      return true
    }
    await pause(clock, POLL_MS)
  }
  return false
}

/** Returns -1 while it is unknown. A new leader knows it once it has committed a record of its own epoch. */
function leaderHighWatermark({ core: { state }, highWatermark = -1 }: RaftDriver): number {
  if (state.name === 'follower') return state.leaderHighWatermark
  return state.name === 'leader' && highWatermark > state.epochStartOffset ? highWatermark : -1
}

/**
 * Waits until this broker's registration lists its log directories. Registrations below `metadata.version` 3.7-IV2
 * cannot, so the broker registers again after an upgrade (Kafka's `BrokerRegistrationTracker`).
 *
 * @param onRegistered called once
 */
export function whenDirectoriesAreRegistered(
  loader: MetadataLoader,
  nodeId: number,
  lifecycle: BrokerLifecycle,
  onRegistered: () => void,
): void {
  const directoryCount = ({ brokers }: MetadataImage): number | undefined =>
    brokers.get(nodeId)?.directories.length
  // The common case, which avoids installing a publisher and passing it the whole image.
  if (directoryCount(loader.image)) {
    onRegistered()
    return
  }
  let isRegistering = false
  const publisher: MetadataPublisher = {
    onMetadataUpdate: (_, image) => {
      const count = directoryCount(image)
      if (count === undefined) return
      if (count > 0) {
        loader.remove(publisher)
        onRegistered()
        return
      }
      if (isRegistering || recordVersions(image.features).registerBroker < 3) return
      // If the controller rejects the registration, the next metadata change retries it.
      isRegistering = true
      void lifecycle.registerAgain().then(() => {
        isRegistering = false
      })
    },
  }
  loader.install(publisher)
}

/** Waits for a limited time until this node's metadata shows its broker as unfenced. */
export function unfencingLoaded(
  loader: MetadataLoader,
  nodeId: number,
  clock: Clock,
): Promise<void> {
  const isUnfenced = ({ brokers }: MetadataImage): boolean => brokers.get(nodeId)?.fenced === false
  if (isUnfenced(loader.image)) return Promise.resolve()
  return new Promise((resolve) => {
    const finish = (): void => {
      timer.cancel()
      loader.remove(waiter)
      resolve()
    }
    const timer = clock.after(UNFENCING_MS, finish)
    const waiter: MetadataPublisher = {
      onMetadataUpdate: (_, image) => {
        if (isUnfenced(image)) finish()
      },
    }
    loader.install(waiter)
  })
}

/** Resolves when the record at `offset` has been loaded. */
export function offsetLoaded(loader: MetadataLoader, offset: number): Promise<void> {
  return new Promise((resolve) => {
    const waiter = {
      onMetadataUpdate: () => {},
      onReached: (endOffset: number) => {
        if (endOffset <= offset) return
        loader.remove(waiter)
        resolve()
      },
    }
    loader.install(waiter)
  })
}
