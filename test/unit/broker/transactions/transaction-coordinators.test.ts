import { t } from '#tap'
import { TransactionCoordinators } from '../../../../src/broker/transactions/transaction-coordinators.ts'
import type { TransactionToAddTo } from '../../../../src/coordinator/transaction/added-partitions.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { NetworkError } from '../../../../src/env/net/network.ts'
import type { Input } from '../../../../src/protocol/codec/index.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import type {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../../../src/protocol/schema/add-partitions-to-txn.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { ClusterMetadata, registered } from '../cluster-metadata.ts'
import { FakeBrokers } from '../fake-brokers.ts'

type TxnResponse = Input<typeof AddPartitionsToTxnResponse>

const transactionOf = (transactionalId: string, partitions = [0]): TransactionToAddTo => ({
  transactionalId,
  producerId: 5,
  producerEpoch: 0,
  verifyOnly: true,
  topics: [{ name: 'pets', partitions }],
})

const responseTo = ({ transactions }: AddPartitionsToTxnRequest): TxnResponse => ({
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

/** Sets up broker 1. The coordinators of ids `a*`, `b*` and `c*` are broker 1, broker 2 and offline. */
function createFixture() {
  const metadata = new ClusterMetadata([1, 2])
  metadata.addTopic('__transaction_state', [1, 2, -1])
  const brokers = new FakeBrokers<AddPartitionsToTxnRequest, TxnResponse>(responseTo)
  const own: AddPartitionsToTxnRequest[] = []
  const coordinators = new TransactionCoordinators({
    nodeId: 1,
    metadata,
    own: {
      partitionFor: (id) => 'abc'.indexOf(id[0]!),
      addPartitionsToTxn: async (_context, request) => {
        own.push(request)
        return responseTo(request)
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
  const { metadata, brokers, own, codes } = createFixture()
  t.strictSame(await codes(transactionOf('a')), [0])
  assertMatch(t, own, [{ transactions: [transactionOf('a')] }])
  t.strictSame(brokers.requests, [])
  t.strictSame(await codes(transactionOf('b', [0, 3])), [0, 3])
  assertMatch(t, brokers.requests, [[2, { transactions: [transactionOf('b', [0, 3])] }]])
  const unavailable = { code: ErrorCode.COORDINATOR_NOT_AVAILABLE }
  await t.rejects(codes(transactionOf('c')), unavailable)
  metadata.replay(registered(2, { fenced: true }))
  await t.rejects(codes(transactionOf('b')), unavailable)
})

t.test('requests to a broker are batched, with one in flight', async (t) => {
  const { brokers, codes } = createFixture()
  let respond = (): void => {}
  const released = new Promise<void>((resolve) => {
    respond = resolve
  })
  brokers.respond = (request) => released.then(() => responseTo(request))
  const first = codes(transactionOf('b1'))
  await new Promise((resolve) => setImmediate(resolve))
  const others = [transactionOf('b2', [1]), transactionOf('b3', [2]), transactionOf('b2', [4])]
  const later = others.map(codes)
  await new Promise((resolve) => setImmediate(resolve))
  t.equal(brokers.requests.length, 1)
  respond()
  t.strictSame(await Promise.all([first, ...later]), [[0], [1], [2], [4]])
  assertMatch(
    t,
    brokers.requests.map(([, { transactions }]) =>
      transactions.map((each) => each.transactionalId),
    ),
    [['b1'], ['b2', 'b3'], ['b2']],
  )
})

t.test('a top-level error fails the whole request', async (t) => {
  const { brokers, codes } = createFixture()
  const failsWith = (code: ErrorCode) => t.rejects(codes(transactionOf('b')), { code })
  brokers.respond = () => Promise.reject(new NetworkError('ECONNREFUSED', 'connection refused'))
  await failsWith(ErrorCode.NETWORK_EXCEPTION)
  brokers.respond = () => ({ errorCode: ErrorCode.INVALID_REQUEST, resultsByTransaction: [] })
  await failsWith(ErrorCode.INVALID_REQUEST)
  brokers.respond = () => ({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED })
  await failsWith(ErrorCode.INVALID_TXN_STATE)
  brokers.respond = () => ({ errorCode: ErrorCode.NONE, resultsByTransaction: [] })
  await failsWith(ErrorCode.UNKNOWN_SERVER_ERROR)
})
