import { ApiKey } from '../../../src/protocol/api-keys.js'
import type { FetchResponse } from '../../../src/raft/core/messages.js'
import { fetch } from '../../../src/raft/wire/apis.js'
import type { Session } from '../../support/requests/session.js'
import type { Script } from '../script.js'

const FETCH_VERSION = 17
const DIRECTORY = 'c2Ftc2EtZGlyZWN0b3J5MQ'
const KEY = { clusterId: null, voterId: 2, voterDirectoryId: DIRECTORY }
const METADATA = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]

/** A replica follows, votes, moves and goes; the script itself is that replica. */
export const raftJoining: Script = {
  name: 'raft-joining',
  isForController: true,
  // Nothing else is to be written.
  config: { 'metadata.max.idle.interval.ms': '0' },
  async run(t) {
    await t.requestUnrecorded(ApiKey.UpdateFeatures, 2, {
      featureUpdates: [{ feature: 'kraft.version', maxVersionLevel: 1, upgradeType: 1 }],
      timeoutMs: 10_000,
    })
    const replica = new Replica(t, await describe(t, 'before'))
    replica.follow()
    await replica.caughtUp()
    await describe(t, 'it follows')
    await add(t, 'it votes', { ackWhenCommitted: true })
    await describe(t, 'it votes')

    await replica.pause()
    await update(t, 'it moves', replica.epoch, 7)
    await update(t, 'it moves again, before that is committed', replica.epoch, 8)
    replica.follow()
    await replica.caughtUp()
    await describe(t, 'it has moved')
    await t.request('it goes', ApiKey.RemoveRaftVoter, 0, KEY)
    await replica.caughtUp()
    await describe(t, 'it only follows')

    await replica.pause()
    await add(t, 'it votes again, as soon as that is written', { ackWhenCommitted: false })
    await t.request('it goes before that is committed', ApiKey.RemoveRaftVoter, 0, KEY)
    replica.follow()
    await replica.caughtUp()
    await describe(t, 'it votes again')
    await replica.pause()
  },
}

/** @returns the leader's epoch */
async function describe(t: Session, label: string): Promise<number> {
  const { topics, nodes } = await t.requestUnrecorded(ApiKey.DescribeQuorum, 2, {
    topics: METADATA,
  })
  const { currentVoters, observers, leaderId, leaderEpoch } = topics[0].partitions[0]
  type State = { readonly replicaId: number; readonly replicaDirectoryId: string }
  const named = (replicas: readonly State[]) =>
    replicas.map(({ replicaId, replicaDirectoryId: directoryId }) => ({ replicaId, directoryId }))
  const body = { leaderId, voters: named(currentVoters), observers: named(observers), nodes }
  t.record(`described when ${label}`, { kind: 'response', body, bytes: Buffer.alloc(0) })
  return leaderEpoch
}

const add = (t: Session, label: string, change: object) =>
  t.request(label, ApiKey.AddRaftVoter, 1, {
    ...KEY,
    timeoutMs: 5000,
    // It is asked what it can work with: the leader answers itself.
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

/** Fetches the metadata log as a replica would, and keeps nothing. */
class Replica {
  #offset = 0
  #lastEpoch = 0
  #highWatermark = -1
  #isFollowing = false
  #following: Promise<void> = Promise.resolve()

  constructor(
    private readonly t: Session,
    readonly epoch: number,
  ) {}

  follow(): void {
    this.#isFollowing = true
    this.#following = this.#run()
  }

  async pause(): Promise<void> {
    this.#isFollowing = false
    await this.#following
  }

  /** Everything there is is committed, and has come here. */
  async caughtUp(): Promise<void> {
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
          ...{ type: 'Fetch', epoch: this.epoch, replicaId: 2, replicaDirectoryId: DIRECTORY },
          ...{ fetchOffset: this.#offset, lastFetchedEpoch: this.#lastEpoch },
          ...{ maxWaitMs: 100, maxBytes: 1_000_000, highWatermark: this.#highWatermark },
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
