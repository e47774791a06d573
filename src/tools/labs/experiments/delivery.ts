import { Admin } from '../../admin/admin.ts'
import { fetchOffsets } from '../../cluster-client/group-offsets.ts'
import { TransactionalProducer } from '../client/transactional-producer.ts'
import { answer, claim, type Finding, rows, text } from '../finding.ts'
import type { Lab } from '../lab.ts'
import { DOCS } from '../links.ts'
import type { Stage } from '../stage.ts'

const ORDERS = ['1', '2', '3', '4', '5', '6']
/** The application crashes between the two steps of this order. */
const CRASH_ORDER = '3'

/** One of the two processing steps for an order. */
type ProcessingStep = (order: string, nextOffset: number) => Promise<void>

/** Runs the application until it crashes, then restarts it and lets it finish. */
async function runTwice(
  stage: Stage,
  groupId: string,
  start: () => Promise<readonly [first: ProcessingStep, second: ProcessingStep]>,
): Promise<void> {
  for (const crashes of [true, false]) {
    const [first, second] = await start()
    const [committed] = await fetchOffsets(await stage.client('billing'), groupId)
    const orders = await stage.read('billing', 'orders', { from: committed?.offset ?? 0 })
    for (const { value, offset } of orders) {
      await first(value!, offset + 1)
      if (crashes && value === CRASH_ORDER) break
      await second(value!, offset + 1)
    }
  }
}

export const delivery: Lab = {
  name: 'delivery',
  title: 'At most once, at least once, exactly once',
  summary:
    'An application that consumes, produces and commits offsets can crash between these steps. If it commits first, it loses the current record. If it produces first, it processes that record twice. In a transaction, both happen or neither does.',
  introduction: [
    'Many applications read a record, write a result, and commit their offset to mark the record as done. A crash can separate the last two actions. A transaction joins them into one: it is either committed as a whole or aborted.',
  ],
  settings: [
    {
      name: 'isolation.level',
      description: 'Whether the last consumer skips aborted records',
      values: ['read_uncommitted', 'read_committed'],
    },
  ],
  topics: ['orders', 'at-most-once', 'at-least-once', 'exactly-once'],
  links: [DOCS.delivery],
  steps: (stage, settings) => {
    const skipsAborted = settings['isolation.level'] === 'read_committed'
    const isolation = skipsAborted ? 'read_committed' : 'read_uncommitted'
    const writeTo =
      (topic: string): ProcessingStep =>
      async (order) => {
        const producer = await stage.producer('billing', { topic })
        producer.add(null, order)
        await producer.flush()
      }
    const commitFor =
      (groupId: string): ProcessingStep =>
      async (_, nextOffset) => {
        const client = await stage.client('billing')
        const commits = [{ topic: 'orders', partition: 0, offset: BigInt(nextOffset) }]
        await new Admin(() => client).commitOffsets(groupId, commits)
      }
    const invoicesIn = async (topic: string): Promise<readonly string[]> =>
      (await stage.read('accounting', topic)).map(({ value }) => value!)
    const display = (invoices: readonly string[]): Finding =>
      rows({ label: 'orders', cells: ORDERS }, { label: 'invoices', cells: invoices })
    return [
      {
        narration: `The billing application consumes ${ORDERS.length} orders. For each one, it commits the offset and then produces an invoice. At order ${CRASH_ORDER}, it crashes between the two steps. It restarts and resumes from the committed offset.`,
        consolePage: 'topics/at-most-once',
        prediction: {
          question: 'How many invoices for order 3 does a consumer receive?',
          choices: ['0', '1', '2'],
        },
        run: async () => {
          const name = 'at-most-once'
          await stage.cluster.createTopic('orders', { partitions: 1 })
          await stage.cluster.createTopic(name, { partitions: 1 })
          await stage.cluster.topic('orders').produce(...ORDERS)
          await runTwice(stage, name, async () => [commitFor(name), writeTo(name)])
          const invoices = await invoicesIn(name)
          return [
            display(invoices),
            answer(invoices.filter((each) => each === CRASH_ORDER).length),
            claim(
              `At most once: order ${CRASH_ORDER} has no invoice.`,
              invoices.join() === ORDERS.filter((each) => each !== CRASH_ORDER).join(),
            ),
          ]
        },
      },
      {
        narration:
          'Now it produces the invoice first and then commits the offset. Again it crashes between the two steps.',
        consolePage: 'topics/at-least-once',
        prediction: {
          question: 'How many invoices for order 3 does a consumer receive?',
          choices: ['0', '1', '2'],
        },
        run: async () => {
          const name = 'at-least-once'
          await stage.cluster.createTopic(name, { partitions: 1 })
          await runTwice(stage, name, async () => [writeTo(name), commitFor(name)])
          const invoices = await invoicesIn(name)
          return [
            display(invoices),
            answer(invoices.filter((each) => each === CRASH_ORDER).length),
            claim(
              `At least once: order ${CRASH_ORDER} has two invoices, and none is missing.`,
              invoices.length === ORDERS.length + 1 && new Set(invoices).size === ORDERS.length,
            ),
            text(
              'Most applications work this way. It is safe when processing is idempotent, such as setting a value in a database.',
            ),
          ]
        },
      },
      {
        narration:
          'Now the invoice and the offset go into one transaction (KIP-98), and the application crashes before committing it. When it restarts with the same transactional.id, the transaction coordinator aborts the open transaction.',
        consolePage: 'topics/exactly-once',
        run: async () => {
          const name = 'exactly-once'
          await stage.cluster.createTopic(name, { partitions: 1 })
          await runTwice(stage, name, async () => {
            const client = await stage.client('billing')
            const transaction = await TransactionalProducer.create(client, 'billing')
            const { transactionalId, identify } = transaction
            const options = { topic: name, transactionalId, identify }
            const producer = await stage.producer('billing', options)
            const writeAndCommitOffset: ProcessingStep = async (order, nextOffset) => {
              producer.add(null, order)
              await producer.flush()
              await transaction.commitOffset(name, 'orders', nextOffset)
            }
            return [writeAndCommitOffset, () => transaction.commit()]
          })
          const invoices = await invoicesIn(name)
          return [
            display(invoices),
            claim('Exactly once: each order has one invoice.', invoices.join() === ORDERS.join()),
          ]
        },
      },
      {
        narration: `The aborted invoice is still in the log. Another consumer reads the topic with isolation.level=${isolation}. The Java consumer's default is read_uncommitted.`,
        consolePage: 'log-files/exactly-once-0',
        prediction: {
          question: 'How many invoices for order 3 does a consumer receive?',
          choices: ['0', '1', '2'],
        },
        run: async () => {
          const invoices = await stage.values('auditor', 'exactly-once', { isolation })
          return [
            display(invoices),
            answer(invoices.filter((each) => each === CRASH_ORDER).length),
            claim(
              `This consumer ${skipsAborted ? 'skips' : 'receives'} the aborted invoice. Exactly once requires read_committed.`,
              invoices.filter((each) => each === CRASH_ORDER).length === (skipsAborted ? 1 : 2),
            ),
            text(
              'The guarantee also applies only within Kafka. Aborting a transaction does not undo side effects, such as an email that was sent.',
            ),
          ]
        },
      },
    ]
  },
}
