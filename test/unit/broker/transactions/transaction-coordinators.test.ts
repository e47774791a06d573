import t from 'tap'
import { TransactionCoordinators } from '../../../../src/broker/transactions/transaction-coordinators.js'
import type { TransactionToAddTo } from '../../../../src/coordinator/transaction/added-partitions.js'
import { silentLogger } from '../../../../src/env/logger.js'
import { NetworkError } from '../../../../src/env/net/network.js'
import type { Input } from '../../../../src/protocol/codec/index.js'
import { ErrorCode } from '../../../../src/protocol/errors.js'
import type {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../../../src/protocol/schema/add-partitions-to-txn.js'
import { assertMatch } from '../../../support/assert-match.js'
import { ClusterMetadata, registered } from '../cluster-metadata.js'
import { FakeBrokers } from '../fake-brokers.js'

type Answer = Input<typeof AddPartitionsToTxnResponse>

const transactionOf = (transactionalId: string, partitions = [0]): TransactionToAddTo => ({
  transactionalId,
  producerId: 5,
  producerEpoch: 0,
  verifyOnly: true,
  topics: [{ name: 'pets', partitions }],
})

const answerTo = ({ transactions }: AddPartitionsToTxnRequest): Answer => ({
  errorCode: ErrorCode.NONE,
  resultsByTransaction: transactions.map(({ transactionalId, topics }) => ({
    transactionalId,
    topicResults: topics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map((partitionIndex) => ({
        partitionIndex,
        partitionErrorCode: partitionIndex,
      })),
    })),
  })),
})

/** Broker 1; the first letter of an id says the partition of its coordinator, which 1, 2 and nobody lead. */
function rig() {
  const metadata = new ClusterMetadata([1, 2])
  metadata.addTopic('__transaction_state', [1, 2, -1])
  const brokers = new FakeBrokers<AddPartitionsToTxnRequest, Answer>(answerTo)
  const own: AddPartitionsToTxnRequest[] = []
  const coordinators = new TransactionCoordinators({
    nodeId: 1,
    metadata,
    own: {
      partitionFor: (id) => 'abc'.indexOf(id[0]!),
      addPartitionsToTxn: async (_context, request) => {
        own.push(request)
        return answerTo(request)
      },
      whenEnded: () => () => {},
    },
    brokers,
    logger: silentLogger,
  })
  const codes = async (transaction: TransactionToAddTo) =>
    (await coordinators.addPartitions(transaction)).flatMap(({ resultsByPartition }) =>
      resultsByPartition.map(({ partitionErrorCode }) => partitionErrorCode),
    )
  return { metadata, brokers, own, codes }
}

t.test('the request goes to the coordinator of the id', async (t) => {
  const { metadata, brokers, own, codes } = rig()
  t.strictSame(await codes(transactionOf('a')), [0])
  assertMatch(t, own, [{ transactions: [transactionOf('a')] }])
  t.strictSame(brokers.asked, [])
  t.strictSame(await codes(transactionOf('b', [0, 3])), [0, 3])
  assertMatch(t, brokers.asked, [[2, { transactions: [transactionOf('b', [0, 3])] }]])
  const nobody = { code: ErrorCode.COORDINATOR_NOT_AVAILABLE }
  await t.rejects(codes(transactionOf('c')), nobody)
  metadata.replay(registered(2, { fenced: true }))
  await t.rejects(codes(transactionOf('b')), nobody)
})

t.test('requests to a broker are batched, with one in flight', async (t) => {
  const { brokers, codes } = rig()
  let answer = (): void => {}
  const answered = new Promise<void>((resolve) => {
    answer = resolve
  })
  brokers.answer = (request) => answered.then(() => answerTo(request))
  const first = codes(transactionOf('b1'))
  await new Promise((resolve) => setImmediate(resolve))
  const others = [transactionOf('b2', [1]), transactionOf('b3', [2]), transactionOf('b2', [4])]
  const later = others.map(codes)
  await new Promise((resolve) => setImmediate(resolve))
  t.equal(brokers.asked.length, 1)
  answer()
  t.strictSame(await Promise.all([first, ...later]), [[0], [1], [2], [4]])
  assertMatch(
    t,
    brokers.asked.map(([, { transactions }]) => transactions.map((each) => each.transactionalId)),
    [['b1'], ['b2', 'b3'], ['b2']],
  )
})

t.test('a top-level error fails the whole request', async (t) => {
  const { brokers, codes } = rig()
  const failsWith = (code: ErrorCode) => t.rejects(codes(transactionOf('b')), { code })
  brokers.answer = () => Promise.reject(new NetworkError('ECONNREFUSED', 'it is gone'))
  await failsWith(ErrorCode.NETWORK_EXCEPTION)
  brokers.answer = () => ({ errorCode: ErrorCode.INVALID_REQUEST, resultsByTransaction: [] })
  await failsWith(ErrorCode.INVALID_REQUEST)
  brokers.answer = () => ({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED })
  await failsWith(ErrorCode.INVALID_TXN_STATE)
  brokers.answer = () => ({ errorCode: ErrorCode.NONE, resultsByTransaction: [] })
  await failsWith(ErrorCode.UNKNOWN_SERVER_ERROR)
})
