import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { commitOffset, endTransaction, produce, retryBatch } from './client-steps.ts'
import {
  addSeed,
  advanceClock,
  createTopic,
  isolate,
  replace,
  replaceRepeatedly,
  resetOf,
  restoreDamaged,
  restoreOf,
  seedClone,
  seedExpiring,
  takeClone,
  takeSnapshot,
  undoOf,
  useDamagedClone,
} from './content-steps.ts'
import { Generator } from './generator.ts'
import {
  killIdle,
  killReplacement,
  killStart,
  restart,
  startElsewhere,
  startInvalid,
  startStricter,
} from './start-steps.ts'
import type { Templates } from './templates.ts'
import { World } from './world.ts'

const STEP_COUNT = 30

/** Does nothing if it does not apply to the current broker. */
type Step = (world: World, g: Generator, templates: Templates) => Promise<void>

async function produceToAnyTopic(world: World, g: Generator): Promise<void> {
  if (world.model.contents.topics.size === 0) await createTopic(world, g)
  await produce(world.site, g)
}

const STEPS: Readonly<Record<string, readonly [weight: number, run: Step]>> = {
  'create a topic': [8, createTopic],
  produce: [44, produceToAnyTopic],
  'end a transaction': [8, ({ site }, g) => endTransaction(site, g)],
  'retry a batch': [6, ({ site }, g) => retryBatch(site, g)],
  'commit an offset': [10, ({ site }, g) => commitOffset(site, g)],
  'advance the clock': [3, advanceClock],
  seed: [6, addSeed],
  'seed a clone': [2, seedClone],
  'seed expiring records': [1, seedExpiring],
  snapshot: [8, takeSnapshot],
  clone: [7, takeClone],
  reset: [12, (world, g) => replace(world, resetOf(world, g.chance(0.35)))],
  restore: [8, (world, g) => replace(world, restoreOf(world, g))],
  undo: [8, (world) => replace(world, undoOf(world))],
  'restore a damaged snapshot': [2, restoreDamaged],
  'use a damaged clone': [3, useDamagedClone],
  'isolated broker': [3, isolate],
  'another broker': [5, startElsewhere],
  restart: [5, restart],
  'invalid start': [1, startInvalid],
  'stricter start': [3, startStricter],
  kill: [2, killIdle],
  'kill a start': [2, (world, g) => killStart(world, g)],
  'kill a replacement': [5, killReplacement],
}
export const STEP_NAMES = Object.keys(STEPS)
const WEIGHTED_NAMES = STEP_NAMES.flatMap((name) => Array<string>(STEPS[name]![0]).fill(name))

/**
 * Runs the history of a seed, and compares the broker with the model after each step.
 * @param omitted the numbers of steps to skip, for reducing a failure
 * @returns the names of the steps and situations that have occurred
 * @throws Error with the seed and its steps
 */
export async function runHistory(
  seed: number,
  templates: Templates,
  omitted: readonly number[] = [],
): Promise<ReadonlySet<string>> {
  const world = new World(mkdtempSync(join(realpathSync(tmpdir()), 'samsa-history-')))
  try {
    for (let step = 0; step <= STEP_COUNT; step++) {
      if (omitted.includes(step)) continue
      const g = new Generator(seed, step)
      const name = step === 0 ? 'another broker' : g.pick(WEIGHTED_NAMES)!
      const length = world.steps.push(`${`${step}`.padStart(3)}. ${name}`)
      await STEPS[name]![1](world, g, templates)
      if (world.steps.length === length) world.steps.pop()
      else world.events.add(name)
    }
    // This comes last, so that the seeds of former failures keep their steps.
    world.steps.push('end. several replacements')
    await replaceRepeatedly(world, new Generator(seed, STEP_COUNT + 1))
    return world.events
  } catch (cause) {
    const message = [`seed ${seed}: ${(cause as Error).message}`, ...world.steps].join('\n')
    throw new Error(message, { cause })
  } finally {
    await world.close()
    rmSync(world.root, { recursive: true, force: true, maxRetries: 5 })
  }
}
