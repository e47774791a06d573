import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
  UNKNOWN_ID,
} from '../../support/requests/fixtures.ts'
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'
import {
  addPartitions,
  awaitCompleted,
  endTransaction,
  initProducer,
} from '../../support/requests/transaction-requests.ts'
import { type Script, versionsOf } from '../support/script.ts'

/** DescribeTransactions and ListTransactions. */
export const transactionAdmin: Script = {
  name: 'transaction-admin',
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    await createTopic(t, 'listed', 3)
    await createTopic(t, 'listed-too')
    const ids = await inEveryState(t)
    await describe(t)
    for (const version of versionsOf(ApiKey.ListTransactions)) await list(t, version, ids)
  },
}

/** Creates empty, ongoing, committed and aborted transactions, and returns their producer ids. */
async function inEveryState(t: Session): Promise<number[]> {
  const empty = await initProducer(t, 'empty', { transactionTimeoutMs: 12_345 })
  const both = [
    { name: 'listed', partitions: [2, 0] },
    { name: 'listed-too', partitions: [0] },
  ]
  const ongoing = await initProducer(t, 'ongoing one')
  await addPartitions(t, ongoing, both)
  await t.requestUnrecorded(ApiKey.AddOffsetsToTxn, 3, { ...ongoing, groupId: 'g' })
  const committed = await initProducer(t, 'committed')
  await addPartitions(t, committed, both)
  await endTransaction(t, committed, true)
  const aborted = await initProducer(t, 'aborted')
  await addPartitions(t, aborted, both)
  await endTransaction(t, aborted, false)
  const newer = await initProducer(t, 'newer')
  await addPartitions(t, newer, both)
  await t.requestUnrecorded(ApiKey.EndTxn, 5, { ...newer, committed: true })
  await awaitCompleted(t, 'newer')
  return [empty, ongoing, committed, aborted, newer].map(({ producerId }) => producerId)
}

async function describe(t: Session): Promise<void> {
  const request = (label: string, transactionalIds: string[]) =>
    t.request(label, ApiKey.DescribeTransactions, 0, { transactionalIds }, { unordered: true })
  await request('every state', ['empty', 'ongoing one', 'committed', 'aborted', 'newer'])
  await request('one', ['empty'])
  await request('one unknown [TRANSACTIONAL_ID_NOT_FOUND]', [UNKNOWN_ID, 'empty'])
  await request('an empty id [INVALID_REQUEST]', [''])
  await request('a duplicate entry', ['empty', 'empty'])
  await request('none', [])
}

async function list(t: Session, version: number, ids: readonly number[]): Promise<void> {
  const request = (label: string, more: object = {}, options: RequestOptions = {}) => {
    const body = { stateFilters: [], producerIdFilters: [], ...more }
    return t.request(label, ApiKey.ListTransactions, version, body, { unordered: true, ...options })
  }
  await request('all')
  const states = ['Empty', 'Ongoing', 'PrepareCommit', 'PrepareAbort', 'CompleteCommit']
  const others = ['CompleteAbort', 'Dead', 'PrepareEpochFence', 'ongoing', 'nonsense', '']
  for (const state of [...states, ...others])
    await request(`in ${state}`, { stateFilters: [state] })
  await request('in either state', { stateFilters: ['Empty', 'CompleteAbort', 'Empty'] })
  await request('one known and two unknown states', { stateFilters: ['Ongoing', 'no', 'never'] })
  await request('two producers', { producerIdFilters: [ids[0], ids[1], 99_999] })
  await request('an unknown producer', { producerIdFilters: [99_999] })
  await request('a negative producer id', { producerIdFilters: [-1] })
  await request('a state and a producer', {
    stateFilters: ['Empty'],
    producerIdFilters: [ids[1]],
  })
  if (version < 1) return
  const some: RequestOptions = {
    until: ({ transactionStates }: Body) => transactionStates.length > 4,
  }
  await request('longer than 1 ms', { durationFilter: 1 }, some)
  await request('longer than 0 ms', { durationFilter: 0 }, some)
  await request('longer than an hour', { durationFilter: 3_600_000 })
  await request('a negative duration', { durationFilter: -7 })
  if (version < 2) return
  const patterns = ['.*', 'e.*', 'empty', 'mpt', '(empty|aborted)', '[a-c].*', 'EMPTY', '(?i)EMPTY']
  const odd = [
    '',
    '(',
    '[',
    'a{2',
    '*',
    '\\',
    'ongoing one',
    'ongoing\\sone',
    '\\p{Lower}+',
    '^empty$',
  ]
  for (const transactionalIdPattern of [...patterns, ...odd]) {
    await request(`pattern ${transactionalIdPattern}`, { transactionalIdPattern })
  }
  await request('an invalid pattern and an unknown state [INVALID_REGULAR_EXPRESSION]', {
    transactionalIdPattern: '(',
    stateFilters: ['no'],
  })
}
