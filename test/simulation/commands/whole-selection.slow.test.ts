// @timeout 1800

// Cases of incomplete selections and resets that the generated runs do not include. All times are virtual.
import { t } from '#tap'
import { RETRY_TIMEOUT_MS } from '../../../src/client/retry.ts'
import { committedOffsets } from '../../../src/tools/admin/inspect/groups.ts'
import { CommandCluster } from './cluster.ts'
import { CommandProcess, samsa } from './command-process.ts'
import { setQuota } from './disturbances.ts'
import { idOf, ModelTopic } from './model-topic.ts'

const SHAPE = { partitions: 1, replicas: 1, valueBytes: 10, hasKeys: false }
const run = (cluster: CommandCluster, line: string) => samsa(cluster, line.split(' '))

/** Writes r0 and r1, then r2 in an open transaction, and then r3. */
async function createSource(cluster: CommandCluster) {
  const source = new ModelTopic(cluster, 't', SHAPE)
  const target = new ModelTopic(cluster, 'target', SHAPE)
  for (const topic of [source, target]) await topic.create()
  await source.append(0, 2)
  const transaction = (await source.append(0, 1, 'open'))!
  await source.append(0, 1)
  await cluster.sleep(500)
  /** Returns the records that a command has exported or resent. */
  const resultOf = async ({ args, lines }: CommandProcess): Promise<string> => {
    const records =
      args[0] === 'export' ? lines.map((each) => JSON.parse(each)) : await target.log()
    return records.map(({ value }) => idOf(value)).join()
  }
  return { source, transaction, resultOf }
}

for (const line of ['export t', 'resend t --to target']) {
  t.test(`${line} waits for a transaction, but not for a later one`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const { source, transaction, resultOf } = await createSource(cluster)
      const process = new CommandProcess(cluster, line.split(' '))
      await cluster.sleep(RETRY_TIMEOUT_MS - 3000)
      await source.append(0, 1, 'open')
      await transaction.commit()
      await cluster.sleep(1000)
      t.strictSame([process.exitCode, process.stderr], [0, ''])
      t.equal(await resultOf(process), 'r0,r1,r2,r3')
    }),
  )

  for (const [start, exitCode, report] of [
    ['earliest', 0, 'warning'],
    ['@0', 1, 'incomplete'],
  ] as const) {
    t.test(
      `${line} --from ${start} exits with ${exitCode} if records are deleted during the wait`,
      (t) =>
        CommandCluster.run(1, async (cluster) => {
          const { transaction } = await createSource(cluster)
          const process = new CommandProcess(cluster, [...line.split(' '), '--from', start])
          await cluster.sleep(3000)
          await cluster.admin.deleteRecords('t', 0, 2)
          await transaction.commit()
          await process.exited
          t.match(process, {
            exitCode,
            stderr: new RegExp(`${report}: skipped offsets 0 to 1 of t-0`),
          })
        }),
    )
  }

  t.test(`${line} fails for a transaction that stays open, and its advice works`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const { resultOf } = await createSource(cluster)
      const failed = await run(cluster, line)
      t.match(failed, { exitCode: 1, stderr: /incomplete: t-0 stops at offset 2, where a trans/ })
      t.equal(await resultOf(failed), '')
      const listed = await run(cluster, /run: samsa (.*)/.exec(failed.stderr)![1]!)
      t.match(listed.stdout, /^txn-2 +Ongoing/m)
      const startMs = cluster.world.passedMs
      const allowed = await run(cluster, `${line} ${/add (--[\w-]+)/.exec(failed.stderr)![1]}`)
      t.match(allowed, { exitCode: 0, stderr: /^samsa: warning: .*t-0 stops at offset 2/ })
      t.equal(await resultOf(allowed), 'r0,r1')
      t.ok(cluster.world.passedMs - startMs < RETRY_TIMEOUT_MS / 2, 'it does not wait')
    }),
  )

  for (const option of ['--num 2', '--until 2']) {
    t.test(`${line} ${option} does not need the transaction`, (t) =>
      CommandCluster.run(1, async (cluster) => {
        const { resultOf } = await createSource(cluster)
        for (const other of ['--num 3', '--last 1', '--last 1 --num 1'])
          t.equal((await run(cluster, `${line} ${other}`)).exitCode, 1, other)
        const process = await run(cluster, `${line} ${option}`)
        t.strictSame([process.exitCode, process.stderr, await resultOf(process)], [0, '', 'r0,r1'])
      }),
    )
  }

  t.test(`${line} fails if its start has been deleted`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const { transaction, resultOf } = await createSource(cluster)
      await transaction.commit()
      await cluster.admin.deleteRecords('t', 0, 2)
      const failed = await run(cluster, `${line} --from 1`)
      t.match(failed, { exitCode: 1, stderr: /incomplete: skipped offsets 1 to 1 of t-0/ })
      t.equal(await resultOf(failed), '')
      const allowed = await run(cluster, `${line} --from 1 --allow-incomplete`)
      t.match(allowed, { exitCode: 0, stderr: /warning: skipped offsets 1 to 1 of t-0/ })
      t.equal(await resultOf(allowed), 'r2,r3')
      t.match(await run(cluster, `${line} --from 0`), { exitCode: 0, stderr: '' })
    }),
  )
}

t.test('a batch that exceeds a quota affects only its own partition, and prevents a reset', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = new ModelTopic(cluster, 't', { ...SHAPE, partitions: 9 })
    await topic.create()
    // Partitions with the same leader share their fetches.
    const { partitions } = await cluster.operator.requireTopic('t')
    const [large, a, b] = partitions
      .filter(({ leaderId }) => leaderId === 1)
      .map(({ partitionIndex }) => partitionIndex)
      .sort() as [number, number, number]
    const writer = new ModelTopic(cluster, 't', { ...SHAPE, valueBytes: 450_000 })
    await writer.append(large, 2, 'committed', () => 5000)
    for (const partition of [a, b]) {
      for (const timeMs of [1000, 2000, 3000, 4000])
        await topic.append(partition, 1, 'committed', () => timeMs)
    }
    await cluster.admin.commitOffsets('g', [{ topic: 't', partition: a, offset: 2n }])
    await setQuota(cluster, 50_000)
    await cluster.sleep(500)
    const places = (all: readonly { partition: number; offset: number }[]): string[] =>
      all.map(({ partition, offset }) => `${partition}:${offset}`)
    const committed = async () => places(await committedOffsets(cluster.operator, 'g')).sort()

    const reset = 'groups reset g --topic t --to @4000'
    t.match(await run(cluster, reset), {
      exitCode: 1,
      stderr: new RegExp(
        `^samsa: No offset was changed: offset 0 of t-${large} .*THROTTLING_QUOTA`,
      ),
    })
    t.strictSame(await committed(), [`${a}:2`])
    t.equal((await run(cluster, `groups reset g --topic t -p ${large} --to 3`)).exitCode, 0)
    t.equal((await run(cluster, `${reset} -p ${a} -p ${b}`)).exitCode, 0)
    t.strictSame(await committed(), [`${large}:3`, `${a}:6`, `${b}:6`])

    // A trim searches for the same positions, and uses those that it finds.
    const { stderr } = await run(cluster, 'topics trim t --before @4000')
    t.strictSame(stderr.match(/t-\d(?= may be before)/g), [`t-${large}`])
    t.strictSame(places(await topic.log()), [`${large}:0`, `${large}:1`, `${a}:6`, `${b}:6`])
  }),
)
