import { useState } from 'preact/hooks'
import type { ActiveProducer } from '../../../diagnostics/diagnosis/evidence/transactions.ts'
import type { TransactionsState } from '../../transactions/routes.ts'
import { get, post, useQuery } from '../api.ts'
import { ConfirmButton } from '../components/confirm-button.tsx'
import { EmptyState, QueryStatus, Tag, type Tone } from '../components/display.tsx'
import { SearchField } from '../components/form.tsx'
import { formatCount, formatDuration, formatNumber } from '../components/format.ts'
import { GlossaryText } from '../components/glossary-text.tsx'
import { type Column, FitToRows, Table } from '../components/table.tsx'
import { linkTo } from '../location.ts'

const POLL_MS = 1000
/** The broker reads every producer for each poll. */
const LONG_LIST_POLL_MS = 10_000
const NONE = '–'

type Transaction = TransactionsState['transactions'][number]
type HeldBack = TransactionsState['heldBack'][number]

/** Shows transactions, the partitions that they block, and idempotent producers. */
export function TransactionsPage() {
  const [search, setSearch] = useState('')
  const [pollMs, setPollMs] = useState(POLL_MS)
  const { value, error, reload } = useQuery(
    async (signal) => {
      const state = await get<TransactionsState>('api/transactions', { query: { search }, signal })
      if (truncationsIn(state).length > 0) setPollMs(LONG_LIST_POLL_MS)
      return state
    },
    [search],
    pollMs,
  )
  const isEmpty =
    value && value.transactions.length + value.producers.length + gapsIn(value).length === 0
  if (isEmpty && search === '' && !error) {
    return (
      <EmptyState title="No transactions yet">
        <p>
          <GlossaryText text="A producer with a `transactional.id` writes to several partitions atomically: consumers with `isolation.level=read_committed` receive all records of a transaction or none. Idempotent producers are also listed here." />
        </p>
      </EmptyState>
    )
  }
  return (
    <>
      <div class="tools">
        <h1>Transactions and producers</h1>
        <SearchField
          label="Filter by transactional ID, producer ID or topic"
          value={search}
          onValue={setSearch}
        />
      </div>
      <QueryStatus value={value} error={error} />
      {value && <Overview value={value} reload={reload} />}
    </>
  )
}

function Overview({ value, reload }: { value: TransactionsState; reload: () => void }) {
  const { transactions, producers, heldBack, nowMs } = value
  const gaps = gapsIn(value)
  const truncations = truncationsIn(value)
  return (
    <>
      {gaps.length > 0 && (
        <div class="problem" role="alert">
          {gaps.join(' ')}
        </div>
      )}
      {byTransaction(heldBack).map((partitions) => (
        <BlockingTransaction
          key={placeText(partitions[0]!)}
          held={partitions}
          overview={value}
          reload={reload}
        />
      ))}
      {transactions.length > 0 && (
        <FitToRows rows={transactions.length}>
          <Table
            label="Transactional IDs"
            columns={transactionColumns(value, reload)}
            count={transactions.length}
            rowAt={(index) => transactions[index]}
            keyOf={({ transactionalId }) => transactionalId}
          />
        </FitToRows>
      )}
      <h2>Producers by partition</h2>
      <Table
        label="Producers by partition"
        columns={producerColumns(nowMs)}
        count={producers.length}
        rowAt={(index) => producers[index]}
        keyOf={({ topic, partition, producerId }) => `${producerId}/${partition}/${topic}`}
      />
      {truncations.length > 0 && (
        <small>
          Showing {truncations.join(' and ')}: the open ones, and then the latest. The filter covers
          all of them.
        </small>
      )}
    </>
  )
}

const LISTS = [
  ['heldBack', 'blocked partitions'],
  ['transactions', 'transactional IDs'],
  ['producers', 'producers'],
] as const

const truncationsIn = (state: TransactionsState): readonly string[] =>
  LISTS.filter(([list]) => state[list].length < state.totals[list]).map(
    ([list, noun]) => `${state[list].length} of ${formatNumber(state.totals[list])} ${noun}`,
  )

/** Describes the data that is missing from the page. */
const gapsIn = ({
  unavailable,
  isCoordinatorMissing,
  isCut,
}: TransactionsState): readonly string[] =>
  [
    isCoordinatorMissing &&
      'A transaction coordinator is unavailable, so its transactions are not listed.',
    unavailable > 0 &&
      `The producers of ${formatCount(unavailable, 'unavailable partition')} are not listed.`,
    isCut && 'The cluster has too many partitions to list the producers of all of them.',
  ].filter((text) => text !== false)

const placeText = ({ topic, partition }: { topic: string; partition: number }): string =>
  `${topic}-${partition}`

/**
 * Groups blocked partitions by transaction. A hanging transaction is aborted per partition, so it is not
 * grouped.
 */
function byTransaction(heldBack: readonly HeldBack[]): readonly (readonly HeldBack[])[] {
  const partitions = new Map<string, HeldBack[]>()
  for (const each of heldBack) {
    const { by } = each
    const key = by === undefined || by.isHanging ? placeText(each) : `${by.producerId}`
    partitions.getOrInsert(key, []).push(each)
  }
  return [...partitions.values()]
}

interface BlockingTransactionProps {
  readonly held: readonly HeldBack[]
  readonly overview: TransactionsState
  readonly reload: () => void
}

/** Shows an open transaction, the partitions and groups that it blocks, and an abort button. */
function BlockingTransaction({
  held,
  overview: { transactions, nowMs },
  reload,
}: BlockingTransactionProps) {
  const { topic, partition, by } = held[0]!
  const transaction = transactions.find(({ producerId }) => producerId === by?.producerId)
  const producerName = by && (by.transactionalId ?? `producer ${by.producerId}`)
  const groups = [...new Set(held.flatMap((each) => each.groups))]
  const abort = async () => {
    const { producerId, transactionStart } = by!
    await post('api/transactions/abort', { topic, partition, producerId, transactionStart })
    reload()
  }
  return (
    <section class={by?.isHanging ? 'held bad' : 'held'}>
      <div>
        <strong>{producerName ?? 'A producer'}</strong> has an open transaction
        {transaction &&
          transaction.startedMs > 0 &&
          `, started ${formatDuration(nowMs - transaction.startedMs)} ago`}
        {': '}
        {held.map((each) => `${placeText(each)} at offset ${each.lastStableOffset}`).join(', ')}.
        <p>
          {by?.isHanging
            ? 'This is a hanging transaction: its coordinator has no record of it, so it will never time out. '
            : transaction &&
              `The coordinator aborts it after the transaction timeout of ${formatDuration(transaction.timeoutMs)}. `}
          {groups.length > 0 && (
            <>
              It blocks <code>read_committed</code> consumers in these groups:{' '}
              {groups.map((groupId, i) => (
                <span key={groupId}>
                  {i > 0 && ', '}
                  <a href={linkTo(['groups', groupId])}>{groupId}</a>
                </span>
              ))}
              .
            </>
          )}
        </p>
      </div>
      {by && (
        <ConfirmButton
          action="Abort transaction"
          to={producerName ?? ''}
          target={`${by.producerId}/${by.transactionStart}`}
          onConfirm={abort}
        >
          {by.isHanging
            ? `Consumers with read_committed will skip its records in ${topic}-${partition}.`
            : `Consumers with read_committed will skip all records that ${producerName} wrote in this transaction, in every partition. If the producer is still running, it is fenced and must be restarted.`}
        </ConfirmButton>
      )}
    </section>
  )
}

const TONES: Readonly<Record<string, Tone>> = {
  Ongoing: 'accent',
  PrepareCommit: 'warn',
  PrepareAbort: 'warn',
  Dead: 'bad',
}

/** A completed transaction still reports its start time, so the state decides whether it is open. */
const OPEN: ReadonlySet<string> = new Set(['Ongoing', 'PrepareCommit', 'PrepareAbort'])

const transactionColumns = (
  { nowMs, mark }: TransactionsState,
  reload: () => void,
): readonly Column<Transaction>[] => [
  {
    title: 'Transactional ID',
    sortBy: (row) => row.transactionalId,
    width: 'minmax(14ch, 2fr)',
    cell: ({ transactionalId }) => transactionalId,
  },
  {
    title: 'State',
    sortBy: (row) => row.state,
    width: '17ch',
    cell: ({ state }) => <Tag tone={TONES[state] ?? 'plain'}>{state}</Tag>,
  },
  {
    title: 'Producer ID',
    sortBy: (row) => row.producerId,
    width: '13ch',
    align: 'right',
    cell: ({ producerId }) => producerId,
  },
  {
    title: 'Epoch',
    sortBy: (row) => row.producerEpoch,
    width: '7ch',
    align: 'right',
    from: 700,
    cell: ({ producerEpoch }) => producerEpoch,
  },
  {
    title: 'Open for',
    sortBy: (row) => (OPEN.has(row.state) && row.startedMs > 0 ? -row.startedMs : undefined),
    width: '13ch',
    align: 'right',
    cell: ({ state, startedMs }) =>
      OPEN.has(state) && startedMs > 0 ? formatDuration(nowMs - startedMs) : NONE,
  },
  {
    title: 'Partitions',
    width: 'minmax(12ch, 3fr)',
    cell: ({ partitions }) =>
      partitions.flatMap((each) => each.partitions.map((one) => `${each.topic}-${one}`)).join(', '),
  },
  {
    title: 'Action',
    width: '10ch',
    cell: (row) => <Fence of={row} mark={mark} reload={reload} />,
  },
]

interface FenceProps {
  readonly of: Transaction
  readonly mark: TransactionsState['mark']
  readonly reload: () => void
}

function Fence({ of: { transactionalId, producerId, producerEpoch }, mark, reload }: FenceProps) {
  const fence = async () => {
    const shown = { producerId, producerEpoch, mark }
    await post('api/transactions/fence', { transactionalId, shown })
    reload()
  }
  return (
    <ConfirmButton action="Fence" to={transactionalId} target={transactionalId} onConfirm={fence}>
      {transactionalId} gets a new producer epoch, as if another producer had started with this ID.
      Any open transaction is aborted, and the current producer fails with{' '}
      <code>INVALID_PRODUCER_EPOCH</code> or <code>PRODUCER_FENCED</code>.
    </ConfirmButton>
  )
}

const producerColumns = (nowMs: number): readonly Column<ActiveProducer>[] => [
  {
    title: 'Partition',
    sortBy: (row) => `${row.topic}-${row.partition}`,
    width: 'minmax(14ch, 2fr)',
    cell: ({ topic, partition }) => `${topic}-${partition}`,
  },
  {
    title: 'Producer ID',
    sortBy: (row) => row.producerId,
    width: '13ch',
    align: 'right',
    cell: ({ producerId }) => producerId,
  },
  {
    title: 'Epoch',
    sortBy: (row) => row.producerEpoch,
    width: '7ch',
    align: 'right',
    from: 700,
    cell: ({ producerEpoch }) => producerEpoch,
  },
  {
    title: 'Last sequence',
    sortBy: (row) => row.lastSequence,
    width: '14ch',
    align: 'right',
    cell: ({ lastSequence }) => lastSequence,
  },
  {
    title: 'Last write',
    sortBy: (row) => -row.lastTimestampMs,
    width: '17ch',
    align: 'right',
    from: 560,
    cell: ({ lastTimestampMs }) =>
      lastTimestampMs > 0 ? `${formatDuration(Math.max(0, nowMs - lastTimestampMs))} ago` : NONE,
  },
  {
    title: 'Transaction',
    width: 'minmax(14ch, 2fr)',
    cell: ({ transactionStart, isHanging, transactionalId }) => (
      <>
        {transactionalId ?? ''}
        {transactionStart !== null && ` open at offset ${transactionStart}`}
        {isHanging && <Tag tone="bad">hanging</Tag>}
      </>
    ),
  },
]
