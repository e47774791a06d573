import t from 'tap'
import {
  AlterPartitionManager,
  type IsrOwner,
} from '../../../../src/broker/replication/alter-partition-manager.js'
import type { ConfirmedIsr, IsrChange } from '../../../../src/broker/replication/leader-replicas.js'
import type { ControllerChannel } from '../../../../src/controller/channel.js'
import { silentLogger } from '../../../../src/env/logger.js'
import { ErrorCode, KafkaError } from '../../../../src/protocol/errors.js'
import type {
  AlterPartitionRequest,
  AlterPartitionResponse,
} from '../../../../src/protocol/schema/alter-partition.js'
import { ManualClock } from '../../../support/storage/storage-fixture.js'

type Asked = { readonly request: AlterPartitionRequest; answer(codes?: ErrorCode[]): void }

/** A controller that answers when the test lets it. */
class TestController {
  readonly asked: Asked[] = []
  /** Of the next request; it isn't answered then. */
  failure: ErrorCode | undefined

  readonly channel = {
    request: (_api: string, _version: number, request: AlterPartitionRequest) => {
      if (this.failure !== undefined) {
        const error = new KafkaError(this.failure)
        this.failure = undefined
        return Promise.reject(error)
      }
      return new Promise((resolve) => {
        const answer = (codes: ErrorCode[] = []): void => resolve(answerTo(request, codes))
        this.asked.push({ request, answer })
      })
    },
  } as unknown as ControllerChannel
}

/** @param codes of the partitions in their order; NONE where it ends */
function answerTo(request: AlterPartitionRequest, codes: readonly ErrorCode[]) {
  const left = [...codes]
  const topics: AlterPartitionResponse['topics'] = request.topics.map(
    ({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ newIsrWithEpochs, ...wanted }) => ({
        partitionIndex: wanted.partitionIndex,
        errorCode: left.shift() ?? ErrorCode.NONE,
        leaderId: 1,
        leaderEpoch: wanted.leaderEpoch,
        isr: newIsrWithEpochs.map(({ brokerId }) => brokerId),
        leaderRecoveryState: 0,
        partitionEpoch: wanted.partitionEpoch + 1,
      })),
    }),
  )
  return { errorCode: ErrorCode.NONE, topics }
}

class Owner implements IsrOwner {
  readonly topicId = 'ESIzRFVmd4iZqrvM3e7_EA'
  readonly heard: unknown[] = []
  wantsAgain = false

  constructor(readonly partition: number) {}

  isrConfirmed(_change: IsrChange, { isr, partitionEpoch }: ConfirmedIsr): void {
    this.heard.push([isr, partitionEpoch])
  }

  isrRejected(_change: IsrChange, errorCode: ErrorCode): boolean {
    this.heard.push(errorCode)
    return this.wantsAgain
  }
}

const change = (...isr: number[]): IsrChange => ({
  leaderEpoch: 4,
  partitionEpoch: 7,
  isr: isr.map((brokerId) => ({ brokerId, brokerEpoch: 100 + brokerId })),
})
const turn = (): Promise<void> => new Promise(setImmediate)

function rig() {
  const clock = new ManualClock()
  const controller = new TestController()
  const changes = new AlterPartitionManager(clock, silentLogger)
  const start = () => {
    changes.start({ nodeId: 1, brokerEpoch: () => 101, channel: controller.channel })
  }
  return { clock, controller, changes, start, owners: [0, 1, 2].map((index) => new Owner(index)) }
}

const partitionsOf = ({ request }: Asked) =>
  request.topics.flatMap(({ partitions }) => partitions.map((each) => each.partitionIndex))

t.test('changes are batched, with one request in flight', async (t) => {
  const { controller, changes, start, owners } = rig()
  const [first, second, third] = owners as [Owner, Owner, Owner]
  changes.add(first, change(1, 2))
  await turn()
  t.equal(controller.asked.length, 0, 'the controller does not know the broker yet')
  start()
  changes.add(second, change(1))
  await turn()
  changes.add(third, change(1, 3))
  await turn()
  t.strictSame(controller.asked.map(partitionsOf), [[0, 1]])
  t.match(controller.asked[0]!.request, { brokerId: 1, brokerEpoch: 101 })
  controller.asked[0]!.answer([ErrorCode.NONE, ErrorCode.INELIGIBLE_REPLICA])
  await turn()
  t.strictSame(first.heard, [[[1, 2], 8]])
  t.strictSame(second.heard, [ErrorCode.INELIGIBLE_REPLICA])
  t.strictSame(controller.asked.slice(1).map(partitionsOf), [[2]])
})

t.test('a request is retried until it gets a response', async (t) => {
  const { clock, controller, changes, start, owners } = rig()
  const [owner] = owners as [Owner]
  start()
  controller.failure = ErrorCode.NOT_CONTROLLER
  changes.add(owner, change(1))
  await turn()
  t.equal(clock.pendingTimers, 1)
  clock.advance(50)
  await turn()
  owner.wantsAgain = true
  controller.asked[0]!.answer([ErrorCode.NOT_CONTROLLER])
  await turn()
  t.equal(controller.asked.length, 1)
  clock.advance(50)
  await turn()
  controller.asked[1]!.answer()
  await turn()
  t.strictSame(owner.heard, [ErrorCode.NOT_CONTROLLER, [[1], 8]])
  t.equal(clock.pendingTimers, 0)
})

t.test('a newer change of a partition replaces its queued change', async (t) => {
  const { controller, changes, start, owners } = rig()
  const [owner] = owners as [Owner]
  start()
  changes.add(owner, change(1))
  await turn()
  changes.add(owner, change(1, 3))
  controller.asked[0]!.answer()
  await turn()
  controller.asked[1]!.answer()
  await turn()
  t.strictSame(owner.heard.at(-1), [[1, 3], 8])
  t.equal(controller.asked.length, 2)
})

t.test('a stopping broker sends no more requests', async (t) => {
  const { clock, controller, changes, start, owners } = rig()
  start()
  controller.failure = ErrorCode.NOT_CONTROLLER
  changes.add(owners[0]!, change(1))
  await turn()
  changes.close()
  t.equal(clock.pendingTimers, 0)
  changes.add(owners[1]!, change(1))
  await turn()
  t.equal(controller.asked.length, 0)
})
