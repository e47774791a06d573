import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { FetchResponse } from '../../../src/raft/core/messages.ts'
import { fetch } from '../../../src/raft/wire/apis.ts'
import type { Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'

const FETCH_VERSION = 17
const DIRECTORY = 'c2Ftc2EtZGlyZWN0b3J5MQ'
const KEY = { clusterId: null, voterId: 2, voterDirectoryId: DIRECTORY }
const METADATA = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]

/**
 * The script acts as a replica that observes the quorum, becomes a voter, changes its endpoint and is
 * removed.
 */
export const raftJoining: Script = {
  name: 'raft-joining',
  isForController: true,
  // Disable no-op records, so that the log grows only by the script's changes.
  config: { 'metadata.max.idle.interval.ms': '0' },
  async run(t) {
    await t.requestUnrecorded(ApiKey.UpdateFeatures, 2, {
      featureUpdates: [{ feature: 'kraft.version', maxVersionLevel: 1, upgradeType: 1 }],
      timeoutMs: 10_000,
    })
    const replica = new Replica(t, await describe(t, 'before'))
    replica.follow()
    await replica.awaitCaughtUp()
    await describe(t, 'observing')
    await add(t, 'voter added', { ackWhenCommitted: true })
    await describe(t, 'voter added')

    await replica.pause()
    await update(t, 'endpoint update', replica.epoch, 7)
    await update(
      t,
      'second update before the first is committed [REQUEST_TIMED_OUT]',
      replica.epoch,
      8,
    )
    replica.follow()
    await replica.awaitCaughtUp()
    await describe(t, 'endpoint updated')
    await t.request('voter removed', ApiKey.RemoveRaftVoter, 0, KEY)
    await replica.awaitCaughtUp()
    await describe(t, 'observing again')

    await replica.pause()
    await add(t, 'voter added without waiting for the commit', { ackWhenCommitted: false })
    await t.request(
      'removal before the addition is committed [REQUEST_TIMED_OUT]',
      ApiKey.RemoveRaftVoter,
      0,
      KEY,
    )
    replica.follow()
    await replica.awaitCaughtUp()
    await describe(t, 'voter added again')
    await replica.pause()
  },
}

/** Records the voters and observers, and returns the leader epoch. */
async function describe(t: Session, label: string): Promise<number> {
  const { topics, nodes } = await t.requestUnrecorded(ApiKey.DescribeQuorum, 2, {
    topics: METADATA,
  })
  const { currentVoters, observers, leaderId, leaderEpoch } = topics[0].partitions[0]
  type State = { readonly replicaId: number; readonly replicaDirectoryId: string }
  const keysOf = (replicas: readonly State[]) =>
    replicas.map(({ replicaId, replicaDirectoryId: directoryId }) => ({ replicaId, directoryId }))
  const body = { leaderId, voters: keysOf(currentVoters), observers: keysOf(observers), nodes }
  t.record(`quorum, ${label}`, { kind: 'response', body, bytes: Buffer.alloc(0) })
  return leaderEpoch
}

const add = (t: Session, label: string, change: object) =>
  t.request(label, ApiKey.AddRaftVoter, 1, {
    ...KEY,
    timeoutMs: 5000,
    // The leader sends ApiVersions to a new voter. Use the leader's own address, so that it gets a
    // response.
    listeners: [{ name: 'CONTROLLER', ...t.address }],
    ...change,
  })

const update = (t: Session, label: string, currentLeaderEpoch: number, port: number) =>
  t.request(label, ApiKey.UpdateRaftVoter, 0, {
    ...KEY,
    currentLeaderEpoch,
    listeners: [{ name: 'CONTROLLER', host: 'localhost', port }],
    kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
  })

/** Fetches the metadata log like a replica, and discards the records. */
class Replica {
  #offset = 0
  #lastEpoch = 0
  #highWatermark = -1
  #isFollowing = false
  #following: Promise<void> = Promise.resolve()
  private readonly t: Session
  readonly epoch: number

  constructor(t: Session, epoch: number) {
    this.t = t
    this.epoch = epoch
  }

  follow(): void {
    this.#isFollowing = true
    this.#following = this.#run()
  }

  async pause(): Promise<void> {
    this.#isFollowing = false
    await this.#following
  }

  /** Waits until the whole log is committed and this replica has fetched it. */
  async awaitCaughtUp(): Promise<void> {
    const isBehind = async () => {
      const { topics } = await this.t.requestUnrecorded(ApiKey.DescribeQuorum, 2, {
        topics: METADATA,
      })
      const { highWatermark, currentVoters } = topics[0].partitions[0]
      const end = Math.max(
        ...currentVoters.map((voter: (typeof currentVoters)[0]) => voter.logEndOffset),
      )
      return highWatermark !== end || this.#offset !== end
    }
    while (await isBehind()) await new Promise((resolve) => setTimeout(resolve, 50))
  }

  async #run(): Promise<void> {
    while (this.#isFollowing) {
      const request = fetch.encodeRequest(
        {
          type: 'Fetch',
          epoch: this.epoch,
          replicaId: 2,
          replicaDirectoryId: DIRECTORY,
          fetchOffset: this.#offset,
          lastFetchedEpoch: this.#lastEpoch,
          maxWaitMs: 100,
          maxBytes: 1_000_000,
          highWatermark: this.#highWatermark,
        },
        [],
      )
      const options = { on: 'the replica' }
      const response = await this.t.requestUnrecorded(ApiKey.Fetch, FETCH_VERSION, request, options)
      const { batches, highWatermark } = fetch.decodeResponse(response) as FetchResponse
      this.#highWatermark = highWatermark
      const last = batches.at(-1)
      if (last === undefined) continue
      this.#offset = last.endOffset
      this.#lastEpoch = last.epoch
    }
  }
}
