import { join } from 'node:path'
import { whileReading, write } from './reading.ts'
import type { Session, ToolOptions } from './session.ts'

const CONSUMER = ['--consumer-property', 'group.protocol=consumer']

const READER = ['--from-beginning', '--consumer-property', 'client.id=reader', ...CONSUMER]

/** A group of the protocol of KIP-848. */
export async function consumerGroup(s: Session): Promise<void> {
  await write(s)
  const run = (...args: string[]) => s.run('consumer-groups', args, { sorted: true })
  await whileReading(s, 'console-consumer', READER, async () => {
    await run('--list', '--state')
    await run('--list', '--type')
    await run('--describe', '--group', 'g', '--state', '--verbose')
    await s.run('consumer-groups', ['--describe', '--group', 'g', '--members', '--verbose'], {
      keep: (lines) => lines.map((text) => text.replace(/^g \S+ /, 'g <member> ')),
    })
    await run('--delete', '--group', 'g')
    await run('--reset-offsets', '--group', 'g', '--topic', 'a', '--to-earliest', '--execute')
  })
  await run('--describe', '--group', 'g')
  await run('--describe', '--group', 'g', '--members', '--verbose')
  await run('--list', '--type', 'consumer', '--state', 'empty')
  await run('--list', '--type', 'classic')
  await s.run('groups', ['--list'])
  await s.run('groups', ['--list', '--consumer'])
  await s.run('groups', ['--list', '--group-type', 'classic'])
  await run('--reset-offsets', '--group', 'g', '--topic', 'a:0', '--shift-by', '-3', '--execute')
  await run('--delete-offsets', '--group', 'g', '--topic', 'a:1')
  await run('--describe', '--group', 'g')
  const group = ['--entity-type', 'groups', '--entity-name', 'g']
  const configs = (...args: string[]) => s.run('configs', [...args], { sorted: true })
  await configs('--alter', ...group, '--add-config', 'consumer.session.timeout.ms=50000')
  await configs('--alter', ...group, '--add-config', 'consumer.session.timeout.ms=5')
  await configs('--describe', ...group)
  await run('--delete', '--group', 'g')
  await run('--list')
}

/** Inspects a completed transaction. */
export async function transactions(s: Session): Promise<void> {
  await s.run('topics', ['--create', '--topic', 'a'])
  const broker = ['--bootstrap-server', s.subject.bootstrapServers]
  const many = ['--num-records', '50', '--record-size', '20', '--throughput', '-1']
  const inTransactions = ['--transactional-id', 't', '--transaction-duration-ms', '60000']
  await s.runWithoutBootstrap(
    'producer-perf-test',
    ['--topic', 'a', ...many, ...inTransactions, ...broker],
    {
      keep: (lines) => lines.map((text) => text.replace(/ sent, .*/, ' sent')),
    },
  )
  const times = (lines: readonly string[]) =>
    lines.map((text) => text.replace(/\b\d{13}\b/g, '<time>').replace(/<time> \d+$/, '<time> <x>'))
  const run = (...args: string[]) => s.run('transactions', args, { keep: times })
  await run('list')
  await run('list', '--duration-filter', '3600000')
  await run('describe', '--transactional-id', 't')
  await run('describe', '--transactional-id', 'no')
  await run('describe-producers', '--topic', 'a', '--partition', '0')
  await run('find-hanging', '--broker-id', '1')
  await run('abort', '--topic', 'a', '--partition', '0', '--start-offset', '0')
  await s.run(
    'console-consumer',
    [
      ...['--topic', 'a', '--partition', '0', '--offset', 'earliest', '--isolation-level'],
      ...['read_committed', '--max-messages', '50'],
    ],
    { keep: (lines) => [lines.at(-1) ?? ''] },
  )
  await run('forceTerminateTransaction', '--transactionalId', 't')
  await run('describe', '--transactional-id', 't')
  await s.subject.stop()
  const dumpLog = (partition: string, more: string[], options: ToolOptions = {}) => {
    const path = join(s.subject.dataDirectory, partition, '00000000000000000000.log')
    return s.runWithoutBootstrap('dump-log', ['--files', path, ...more], options)
  }
  const changing = /(position|size|crc|CreateTime): ?\d+/g
  await dumpLog('a-0', ['--print-data-log', '--deep-iteration'], {
    keep: (lines) => lines.slice(-1).map((text) => text.replace(changing, '$1: <x>')),
  })
  await dumpLog(`__transaction_state-${'t'.charCodeAt(0) % 50}`, ['--transaction-log-decoder'], {
    keep: (lines) =>
      lines.map((text) =>
        text.replace(/(position|size|crc|CreateTime|\w*[tT]imestamp(?:Ms)?"?): ?\d+/g, '$1: <x>'),
      ),
  })
}
