import { shareAcknowledge } from '../../../../src/broker/api/share-acknowledge.ts'
import { shareFetch } from '../../../../src/broker/api/share-fetch.ts'
import { SharePartitions } from '../../../../src/broker/share/share-partitions.ts'
import { ShareSessions } from '../../../../src/broker/share/share-sessions.ts'
import type {
  ShareStateToRead,
  ShareStateToWrite,
} from '../../../../src/coordinator/share/persister.ts'
import { ConfigResourceType } from '../../../../src/metadata/config/resource.ts'
import type { Peer } from '../../../../src/network/handler.ts'
import { type Body, DataPlane, newPeer } from '../../../support/broker/data-plane-fixture.ts'
import { valuesIn } from '../../../support/broker/fetch-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { MemoryPersister } from './share-fixture.ts'

const VERSION = 2
export const GROUP = 'sharers'

/** Has a {@link MemoryPersister} for each partition. */
class MemoryPersisters {
  readonly #partitions = new Map<string, MemoryPersister>()

  async read(groupId: string, partitions: readonly ShareStateToRead[]) {
    const responses = partitions.map((each) => this.of(each).read(groupId, [each]))
    return (await Promise.all(responses)).flat()
  }

  async write(groupId: string, partitions: readonly ShareStateToWrite[]) {
    const responses = partitions.map((each) => this.of(each).write(groupId, [each]))
    return (await Promise.all(responses)).flat()
  }

  of({ topicId, partition }: { topicId: string; partition: number }): MemoryPersister {
    const key = `${topicId}-${partition}`
    const persister = this.#partitions.get(key) ?? new MemoryPersister()
    this.#partitions.set(key, persister)
    return persister
  }
}

/** A group member that tracks its share session epoch. */
export class Member {
  epoch = 0
  readonly peer: Peer = newPeer()
  private readonly fixture: ShareFetchFixture
  readonly memberId: string

  constructor(fixture: ShareFetchFixture, memberId: string) {
    this.fixture = fixture
    this.memberId = memberId
  }

  /** Sends a ShareFetch request. */
  async fetch(topics: readonly object[] = [], more: object = {}): Promise<Body> {
    const pending = this.fixture.plane.request(
      this.fixture.fetch,
      VERSION,
      this.#request(topics, {
        maxWaitMs: 0,
        minBytes: 1,
        maxBytes: 1_000_000,
        maxRecords: 500,
        batchSize: 500,
        forgottenTopicsData: [],
        ...more,
      }),
      this.peer,
    )
    // The clock is manual, so trigger the expiry of a fetch with maxWaitMs 0.
    setImmediate(() => this.fixture.plane.clock.advance(0))
    const response = (await pending) as Body
    if (response.errorCode === 0) this.epoch++
    return response
  }

  async acknowledge(topics: readonly object[], more: object = {}): Promise<Body> {
    const request = this.#request(topics, more)
    const response = await this.fixture.plane.request(
      this.fixture.acknowledge,
      VERSION,
      request,
      this.peer,
    )
    this.epoch++
    return response as Body
  }

  disconnect(): void {
    for (const listener of this.peer.closeListeners) listener()
  }

  #request(topics: readonly object[], more: object): object {
    const { memberId, epoch: shareSessionEpoch } = this
    return { groupId: GROUP, memberId, shareSessionEpoch, topics, ...more }
  }
}

export class ShareFetchFixture {
  readonly shareSessions = new ShareSessions(() => this.maxSessions)
  readonly persister = new MemoryPersisters()
  readonly shares: SharePartitions
  readonly fetch
  readonly acknowledge
  maxSessions = 10
  readonly plane: DataPlane

  private constructor(plane: DataPlane) {
    this.plane = plane
    const { replicas, metadata, config, clocks, authorizer, disk, logger } = plane
    const { persister, shareSessions } = this
    const deadLetters = { write: async () => true, close: () => {} }
    this.shares = new SharePartitions({
      replicas,
      metadata,
      config,
      clocks,
      persister,
      deadLetters,
    })
    const access = { shares: this.shares, shareSessions, metadata, authorizer }
    this.fetch = shareFetch({ ...access, config, clocks, replicas, disk, logger })
    this.acknowledge = shareAcknowledge(access)
  }

  static async start(t: Teardown, settings: Readonly<Record<string, string>> = {}) {
    const fixture = new ShareFetchFixture(await DataPlane.start(t))
    t.teardown(() => fixture.shares.close())
    fixture.plane.replay({
      type: 'FeatureLevelRecord',
      data: { name: 'share.version', featureLevel: 1 },
    })
    for (const [name, value] of Object.entries({
      'share.auto.offset.reset': 'earliest',
      ...settings,
    })) {
      const data = { resourceType: ConfigResourceType.GROUP, resourceName: GROUP, name, value }
      fixture.plane.replay({ type: 'ConfigRecord', data })
    }
    return fixture
  }

  member(memberId: string): Member {
    return new Member(this, memberId)
  }
}

/** Builds a request entry for one partition. Each acknowledgement is `[first, last, ...types]`. */
export const partitionRequest = (
  topicId: string,
  partitionIndex = 0,
  ...acks: readonly number[][]
) => ({
  topicId,
  partitions: [
    {
      partitionIndex,
      acknowledgementBatches: acks.map(([firstOffset, lastOffset, ...acknowledgeTypes]) => ({
        firstOffset,
        lastOffset,
        acknowledgeTypes,
      })),
    },
  ],
})

/** Returns `[index, error, [[first, last, count], …], values]` for each partition of a response. */
export const summary = (response: Body): unknown[] =>
  response.responses.flatMap((topic: Body) =>
    topic.partitions.map((each: Body) => [
      each.partitionIndex,
      each.errorCode,
      each.acquiredRecords.map(({ firstOffset, lastOffset, deliveryCount }: Body) => [
        firstOffset,
        lastOffset,
        deliveryCount,
      ]),
      valuesIn(each.records),
    ]),
  )
