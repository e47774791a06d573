import { setTimeout as sleep } from 'node:timers/promises'
import type { Test } from '#tap'
import { runCommand } from '../../src/tools/cli/run.ts'
import { until } from './until.ts'

/** Tests the common client commands, which must behave the same on samsa and Apache Kafka. */
export async function testCommonCommands(t: Test, bootstrap: string): Promise<void> {
  const environment = { SAMSA_BOOTSTRAP: bootstrap }
  const run = async (...[command, ...args]: string[]) =>
    (await runCommand(command!, args, environment)).join('\n')
  const json = async (...args: string[]) => JSON.parse(await run(...args, '--json'))

  const created = await run(
    'topics',
    'create',
    'orders',
    '--partitions',
    '2',
    '--set',
    'retention.ms=86400000',
  )
  t.match(created, /^PARTITION .*\n +0 +1 .*\n +1 +1 .*\nretention\.ms=86400000$/s)
  await t.rejects(run('topics', 'create', 'orders'), { code: 36 })
  t.match(await run('produce', 'orders', 'a', 'b', '--key', 'k'), /^produced 2 records to orders/)
  t.match(await run('produce', 'orders', 'c', '--partition', '1'), /^produced 1 record to orders/)
  t.match(await run('topics', 'list'), /^TOPIC +PARTITIONS +MESSAGES\norders +2 +3$/)

  const values = async (...options: string[]) =>
    (await json('records', 'orders', ...options)).records.map((r: { value: string }) => r.value)
  t.strictSame(await values(), ['a', 'b', 'c'])
  t.strictSame(await values('--key', 'k'), ['a', 'b'])
  t.strictSame(await values('--from', '1'), ['b'])
  t.strictSame(await values('--from', '1h', '--max', '2'), ['a', 'b'])
  t.strictSame(await values('--from', 'latest'), [])
  const rejections: [message: string, ...args: string[]][] = [
    ['there is no topic nowhere', 'records', 'nowhere'],
    ['orders has no partition 7', 'records', 'orders', '--partition', '7'],
    ['orders has no partition 7', 'records', 'orders', '--partition', '7', '--from', '1h'],
    ['orders has no partition 7', 'produce', 'orders', 'x', '--partition', '7'],
    ['orders has no partition 7', 'groups', 'commit', 'nobody', 'orders:7=1'],
    ['Group nobody does not exist', 'groups', 'offsets', 'nobody'],
    ['topic a/b: INVALID_TOPIC_EXCEPTION', 'produce', 'a/b', 'x'],
    ['there is no broker 9', 'configs', 'broker', '9'],
    ['nowhere: UNKNOWN_TOPIC_OR_PARTITION', 'configs', 'topic', 'nowhere'],
  ]
  for (const [message, ...args] of rejections) await t.rejects(run(...args), { message })

  const lines: string[] = []
  const following = runCommand(
    'records',
    ['orders', '--from', 'latest', '--follow', '--max', '1', '--json'],
    environment,
    (line) => lines.push(line),
  )
  // The command first resolves the latest offset, so it may miss the first records.
  while (lines.length === 0) {
    await run('produce', 'orders', 'later', '--partition', '1')
    await sleep(1)
  }
  t.strictSame(await following, [])
  t.match(JSON.parse(lines[0]!), { topic: 'orders', partition: 1, value: 'later' })

  await run('groups', 'commit', 'billing', 'orders:0=1')
  t.match(await run('groups'), /^GROUP .*\nbilling +classic +Empty +0$/)
  t.match(await run('groups', 'offsets', 'billing'), /\norders +0 +1 +1$/)
  t.match(
    await run('groups', 'reset', 'billing', '--to', 'earliest'),
    /\norders +0 +0 +2\norders +1 +0 +\d+$/,
  )
  t.match(
    await run('groups', 'reset', 'billing', '--to', '1', '--topic', 'orders'),
    /\norders +0 +1 +1\norders +1 +1 +\d+$/,
  )
  t.match(
    await run('groups', 'reset', 'new', '--to', 'earliest', '--topic', 'orders'),
    /\norders +0 +0 +2\norders +1 +0 +\d+$/,
    'the group need not exist yet',
  )
  t.equal(await run('groups', 'delete', 'new'), 'deleted group new')
  await t.rejects(run('groups', 'reset', 'new', '--to', 'earliest'), {
    message: /Group new does not exist/,
  })
  t.match(await run('groups', 'describe', 'billing'), 'billing: classic, Empty, 0 members')
  t.equal(await run('groups', 'delete', 'billing'), 'deleted group billing')

  t.match(
    await run('configs', 'set', 'topic', 'orders', 'cleanup.policy=compact'),
    /\ncleanup\.policy +compact +DYNAMIC_TOPIC_CONFIG\n/,
  )
  t.notMatch(await run('configs', 'unset', 'topic', 'orders', 'cleanup.policy'), /cleanup\.policy/)
  t.match(await run('configs', 'broker', '1', '--all'), /\nnum\.partitions +1 +DEFAULT_CONFIG\n/)
  t.match(
    await run('topics', 'alter', 'orders', '--partitions', '3', '--unset', 'retention.ms'),
    /\n +2 +1 +0 +0 +0 +0 +0 +1 +1$/,
  )
  await t.rejects(run('topics', 'alter', 'orders', '--partitions', '1'), { code: 37 })

  t.match(await run('brokers'), /^BROKER +ADDRESS .*\n +1 +\S+:\d+ +- +\d+ +\d+ +\d+ +yes$/)
  t.match(await run('transactions', 'fence', 'payer'), /^payer has epoch 0 now$/)
  t.match(await run('transactions'), /\npayer +Empty +\d+ +0 +- +-$/)
  t.equal(await run('topics', 'delete', 'orders'), 'deleted topic orders')
  await testFamiliarCommands(t, (line) => run(...line.split(' ')))
}

async function testFamiliarCommands(
  t: Test,
  run: (line: string) => Promise<string>,
): Promise<void> {
  t.equal(
    await run('produce keyed a:1 b:2 c: -K: -Z'),
    'created topic keyed and produced 3 records (partition 0, offsets 0-2)',
  )
  await run('topic trim keyed -o 1')
  await run('consume keyed -g audit -n 1')
  t.match(await run('group offsets audit'), /\nkeyed +0 +2 +1$/)
  t.match(await run('group list --lag --json'), /"groupId":"audit".*"lag":1/)
  t.match(await run('doctor'), /^No problems found\n.*only the rules that need admin requests/s)
  t.match(await run('cluster info'), /^keyed +1 +1 +0 +0$/m)

  t.match(await run('user create alice -p secret'), /^created user alice/)
  await until(
    async () => (await run('users')).includes('SCRAM-SHA-256,SCRAM-SHA-512'),
    'both credentials',
  )
  await run('user delete alice')
  await until(async () => !(await run('users')).includes('alice'), 'the deletion')
  await t.rejects(run('acls'), /ACLs are disabled/)
}
