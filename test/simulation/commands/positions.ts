// Runs `groups reset` or `topics trim` with a time, and compares the new offsets with the topic.

import { assertInvariant } from '../../support/broken-invariant.ts'
import type { CommandCluster } from './cluster.ts'
import { samsa } from './command-process.ts'
import { HARMLESS, OUTAGES } from './disturbances.ts'
import { DisturbedRun, EXACT } from './disturbed-run.ts'
import { idOf } from './model-topic.ts'
import { createSource } from './reads.ts'
import { firstRecordsAt, randomTime, timeArgument } from './selection.ts'

const SAFE_TRIM = 'a trim never deletes a record that is newer than its time'

const POSITION_COMMANDS: Readonly<
  Record<string, (run: DisturbedRun, timeMs: number) => Promise<void>>
> = {
  reset: async (run, timeMs) => {
    const { cluster, topic } = run
    const to = `--to=${timeArgument(cluster, timeMs)}`
    const args = ['groups', 'reset', 'g', '--topic=source', to, '--json']
    const preview = await run.start([...args, '--dry-run'])
    await run.finish()
    run.allowWarning(/nothing was changed/)
    run.checkMessages(preview)
    if (preview.exitCode !== 0) return
    const firsts = firstRecordsAt(topic, timeMs, false)
    const expected: [offset: number, timestampMs: number | null][] = []
    for (const [partition, first] of firsts.entries()) {
      expected.push([first?.offset ?? (await topic.endOffset(partition)), first?.timestamp ?? null])
    }
    const offsetsOf = (json: string): { offset: number; timestampMs?: number }[] =>
      JSON.parse(json).offsets
    const previewed = offsetsOf(preview.stdout).map((each) => [each.offset, each.timestampMs])
    const committed = offsetsOf((await samsa(cluster, args)).stdout).map(({ offset }) => offset)
    assertEqual(
      committed,
      expected.map(([offset]) => offset),
    )
    assertEqual(previewed, expected)
  },

  trim: async (run, timeMs) => {
    const { cluster, topic } = run
    const isKept = firstRecordsAt(topic, timeMs, true)
    const expected = topic.written.filter(
      ({ partition, offset }) => offset >= (isKept[partition]?.offset ?? Infinity),
    )
    const known = new Set(topic.written.map(({ value }) => value))
    if (cluster.chance(0.5)) run.atRandomRequest('records arrive', () => topic.fill(6))
    const before = `--before=${timeArgument(cluster, timeMs)}`
    const process = await run.start(['topics', 'trim', 'source', before])
    await run.finish()
    run.allowWarning(/older records remain/)
    run.checkMessages(process)
    const log = new Set((await topic.log()).map(({ value }) => value))
    const lost = topic.written.find((each) => each.timestamp >= timeMs && !log.has(each.value))
    assertInvariant(SAFE_TRIM, lost === undefined, () => `${idOf(lost!.value)} is deleted`)
    if (process.exitCode !== 0) return
    assertEqual(
      [...log]
        .filter((value) => known.has(value))
        .map(idOf)
        .sort(),
      expected.map(({ value }) => idOf(value)).sort(),
    )
  },
}

function assertEqual(actual: unknown, expected: unknown): void {
  const [found, wanted] = [JSON.stringify(actual), JSON.stringify(expected)]
  assertInvariant(EXACT, found === wanted, () => `expected ${wanted}, found ${found}`)
}

export async function simulatePosition(cluster: CommandCluster): Promise<string[]> {
  const name = cluster.pick(Object.keys(POSITION_COMMANDS))
  const topic = await createSource(cluster)
  if (cluster.chance(0.2)) {
    await topic.fill(1, ['open'])
    await topic.fill(2)
  }
  const run = new DisturbedRun(cluster, topic)
  await run.addOneOf(OUTAGES, 0.5)
  // The minimal ACLs do not allow a deletion.
  const { 'minimal ACLs': _, ...others } = HARMLESS
  await run.addEachOf(name === 'trim' ? others : HARMLESS, 0.25)
  await POSITION_COMMANDS[name]!(run, randomTime(cluster, topic))
  return run.events
}
