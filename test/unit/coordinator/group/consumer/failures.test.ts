import { t } from '#tap'
import { ErrorCode, KafkaError } from '../../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { settle } from '../../tracked-request.ts'
import { SESSION_TIMEOUT_MS, TestConsumerGroups } from './consumer-fixture.ts'

const { NONE, NOT_COORDINATOR } = ErrorCode

t.test('a rejected append changes nothing and does not affect other members', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  await a.join()
  groups.log.appendError = new KafkaError(ErrorCode.NOT_ENOUGH_REPLICAS)
  t.match(await groups.member('b').join(), {
    errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
    errorMessage: null,
    memberEpoch: 0,
  })
  t.match(await a.leave(), { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE })
  groups.log.appendError = undefined
  t.match(await a.acknowledge(), { errorCode: NONE, memberEpoch: 2 })
  t.match(await groups.describe(), { groupState: 'Stable', groupEpoch: 2 })
})

t.test('fencing is retried after a failed append', async (t) => {
  const groups = new TestConsumerGroups()
  await groups.member('a').join()
  groups.log.appendError = new KafkaError(ErrorCode.NOT_ENOUGH_REPLICAS)
  await groups.advanceLogical(SESSION_TIMEOUT_MS)
  t.equal(await groups.state(), 'Stable')
  await groups.advancePacing(500)
  t.equal(await groups.state(), 'Stable')
  groups.log.appendError = undefined
  await groups.advancePacing(500)
  t.equal(await groups.state(), 'Empty')
})

t.test('a heartbeat before the retry keeps the member alive', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  await a.join()
  groups.log.appendError = new KafkaError(ErrorCode.NOT_ENOUGH_REPLICAS)
  await groups.advanceLogical(SESSION_TIMEOUT_MS)
  groups.log.appendError = undefined
  t.match(await a.heartbeat(), { errorCode: NONE })
  await groups.advancePacing(500)
  t.equal(await groups.state(), 'Stable')
})

t.test('a new coordinator loads all persisted state', async (t) => {
  let groups = new TestConsumerGroups()
  const a = groups.member('a')
  await a.join({ rackId: 'rack', serverAssignor: 'range' })
  await a.acknowledge()
  await groups.member('b').join({ rebalanceTimeoutMs: 1000 })
  const before = await groups.describe()
  t.equal(before.groupState, 'Reconciling')
  groups = await groups.restart()
  t.strictSame(await groups.describe(), before)
  const again = groups.member('a')
  Object.assign(again, { epoch: a.epoch, owned: a.owned })
  await again.heartbeat()
  t.strictSame(again.assigned, { topic: [0, 1, 2] })
  await groups.advanceLogical(SESSION_TIMEOUT_MS)
  t.equal(await groups.state(), 'Empty', 'loaded sessions expire')
})

t.test('a new coordinator restarts the rebalance timeout', async (t) => {
  let groups = new TestConsumerGroups()
  const a = groups.member('a')
  await a.join({ rebalanceTimeoutMs: 1000 })
  await a.acknowledge()
  await groups.member('b').join()
  await a.heartbeat()
  groups = await groups.restart()
  await groups.advancePacing(1000)
  assertMatch(t, (await groups.describe()).members, [{ memberId: 'b' }])
})

t.test('a heartbeat awaiting its commit fails when leadership is lost', async (t) => {
  const groups = new TestConsumerGroups()
  groups.log.holdsCommits = true
  const joining = groups.request({
    memberId: 'a',
    rebalanceTimeoutMs: 1,
    subscribedTopicNames: ['topic'],
    topicPartitions: [],
  })
  await settle()
  t.notOk(joining.isSettled)
  groups.groups.coordinator.partitions.onResignation(0)
  await settle()
  t.match(joining.response, { errorCode: NOT_COORDINATOR, errorMessage: null })
  t.equal(groups.groups.logical.pendingTimers, 0)
})
