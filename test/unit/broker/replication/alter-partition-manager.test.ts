import { t } from '#tap'
import {
  AlterPartitionManager,
  type IsrOwner,
} from '../../../../src/broker/replication/alter-partition-manager.ts'
import type { ConfirmedIsr, IsrChange } from '../../../../src/broker/replication/leader-replicas.ts'
import type { ControllerChannel } from '../../../../src/controller/channel.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { ErrorCode, KafkaError } from '../../../../src/protocol/errors.ts'
import type {
  AlterPartitionRequest,
  AlterPartitionResponse,
} from '../../../../src/protocol/schema/alter-partition.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

type PendingRequest = {
  readonly request: AlterPartitionRequest
  respond(codes?: ErrorCode[]): void
}

/** A controller whose responses the test triggers. */
class TestController {
  readonly requests: PendingRequest[] = []
  /** If set, the next request fails with this error. */
  failure: ErrorCode | undefined

  readonly channel = {
    request: (_api: string, _version: number, request: AlterPartitionRequest) => {
      if (this.failure !== undefined) {
        const error = new KafkaError(this.failure)
        this.failure = undefined
        return Promise.reject(error)
      }
      return new Promise((resolve) => {
        const respond = (codes: ErrorCode[] = []): void => resolve(responseTo(request, codes))
        this.requests.push({ request, respond })
      })
    },
  } as unknown as ControllerChannel
}

/** @param codes the error codes in partition order (default: NONE) */
function responseTo(request: AlterPartitionRequest, codes: readonly ErrorCode[]) {
  const left = [...codes]
  const topics: AlterPartitionResponse['topics'] = request.topics.map(
    ({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ newIsrWithEpochs, ...requested }) => ({
        partitionIndex: requested.partitionIndex,
        errorCode: left.shift() ?? ErrorCode.NONE,
        leaderId: 1,
        leaderEpoch: requested.leaderEpoch,
        isr: newIsrWithEpochs.map(({ brokerId }) => brokerId),
        leaderRecoveryState: 0,
        partitionEpoch: requested.partitionEpoch + 1,
      })),
    }),
  )
  return { errorCode: ErrorCode.NONE, topics }
}

class Owner implements IsrOwner {
  readonly topicId = 'ESIzRFVmd4iZqrvM3e7_EA'
  readonly results: unknown[] = []
  shouldRetry = false
  readonly partition: number

  constructor(partition: number) {
    this.partition = partition
  }

  isrConfirmed(_change: IsrChange, { isr, partitionEpoch }: ConfirmedIsr): void {
    this.results.push([isr, partitionEpoch])
  }

  isrRejected(_change: IsrChange, errorCode: ErrorCode): boolean {
    this.results.push(errorCode)
    return this.shouldRetry
  }
}

const change = (...isr: number[]): IsrChange => ({
  leaderEpoch: 4,
  partitionEpoch: 7,
  isr: isr.map((brokerId) => ({ brokerId, brokerEpoch: 100 + brokerId })),
})
const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

function createFixture() {
  const clock = new ManualClock()
  const controller = new TestController()
  const changes = new AlterPartitionManager(clock, silentLogger)
  const start = () => {
    changes.start({ nodeId: 1, brokerEpoch: () => 101, channel: controller.channel })
  }
  return { clock, controller, changes, start, owners: [0, 1, 2].map((index) => new Owner(index)) }
}

const partitionsOf = ({ request }: PendingRequest) =>
  request.topics.flatMap(({ partitions }) => partitions.map((each) => each.partitionIndex))

t.test('changes are batched, with one request in flight', async (t) => {
  const { controller, changes, start, owners } = createFixture()
  const [first, second, third] = owners as [Owner, Owner, Owner]
  changes.add(first, change(1, 2))
  await settle()
  t.equal(controller.requests.length, 0, 'the controller does not know the broker yet')
  start()
  changes.add(second, change(1))
  await settle()
  changes.add(third, change(1, 3))
  await settle()
  t.strictSame(controller.requests.map(partitionsOf), [[0, 1]])
  t.match(controller.requests[0]!.request, { brokerId: 1, brokerEpoch: 101 })
  controller.requests[0]!.respond([ErrorCode.NONE, ErrorCode.INELIGIBLE_REPLICA])
  await settle()
  t.strictSame(first.results, [[[1, 2], 8]])
  t.strictSame(second.results, [ErrorCode.INELIGIBLE_REPLICA])
  t.strictSame(controller.requests.slice(1).map(partitionsOf), [[2]])
})

t.test('a request is retried until it gets a response', async (t) => {
  const { clock, controller, changes, start, owners } = createFixture()
  const [owner] = owners as [Owner]
  start()
  controller.failure = ErrorCode.NOT_CONTROLLER
  changes.add(owner, change(1))
  await settle()
  t.equal(clock.pendingTimers, 1)
  clock.advance(50)
  await settle()
  owner.shouldRetry = true
  controller.requests[0]!.respond([ErrorCode.NOT_CONTROLLER])
  await settle()
  t.equal(controller.requests.length, 1)
  clock.advance(50)
  await settle()
  controller.requests[1]!.respond()
  await settle()
  t.strictSame(owner.results, [ErrorCode.NOT_CONTROLLER, [[1], 8]])
  t.equal(clock.pendingTimers, 0)
})

t.test('a newer change of a partition replaces its queued change', async (t) => {
  const { controller, changes, start, owners } = createFixture()
  const [owner] = owners as [Owner]
  start()
  changes.add(owner, change(1))
  await settle()
  changes.add(owner, change(1, 3))
  controller.requests[0]!.respond()
  await settle()
  controller.requests[1]!.respond()
  await settle()
  t.strictSame(owner.results.at(-1), [[1, 3], 8])
  t.equal(controller.requests.length, 2)
})

t.test('a stopping broker sends no more requests', async (t) => {
  const { clock, controller, changes, start, owners } = createFixture()
  start()
  controller.failure = ErrorCode.NOT_CONTROLLER
  changes.add(owners[0]!, change(1))
  await settle()
  changes.close()
  t.equal(clock.pendingTimers, 0)
  changes.add(owners[1]!, change(1))
  await settle()
  t.equal(controller.requests.length, 0)
})
