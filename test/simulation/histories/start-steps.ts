// The steps that start, restart or kill a broker.

import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '../../support/until.ts'
import {
  advanceClock,
  expiringSeed,
  replace,
  resetOf,
  restoreOf,
  undoOf,
  withDamagedClone,
} from './content-steps.ts'
import { endTransactions, imageOf, readable } from './contents.ts'
import type { Generator } from './generator.ts'
import { killDuring, Remains } from './kill.ts'
import { type State, seededOpenTopics, type Verdict } from './model.ts'
import { initProducerId } from './producer.ts'
import type { Templates } from './templates.ts'
import type { Command, World } from './world.ts'

const NO_SEEDS: Command = { seeds: [] }

/** Settings that delete no records. */
const HARMLESS_CONFIGS: readonly Record<string, string>[] = [
  {},
  { 'log.roll.ms': '1000' },
  { 'compression.type': 'gzip' },
  { 'num.partitions': '3' },
  { 'log.retention.ms': '-1' },
]
const STRICTER_CONFIGS: readonly Record<string, string>[] = [
  { 'log.retention.ms': '1000' },
  { 'log.retention.minutes': '1' },
  { 'log.retention.bytes': '1' },
  { 'log.cleanup.policy': 'compact', 'log.cleaner.max.compaction.lag.ms': '1000' },
]

function newCommand({ clones }: World, g: Generator): Command {
  const seeds = Array.from({ length: g.pick([0, 1, 1, 1, 2])! }, () => g.seed())
  const clone = g.chance(0.7) ? g.pick(clones) : undefined
  const clonePosition = g.between(0, seeds.length)
  return { seeds, clone, clonePosition, config: g.pick(HARMLESS_CONFIGS)! }
}

/** Starts the closed broker. After a refusal, a start without seeds must find the same contents. */
async function start(world: World, command: Command, given?: Verdict): Promise<void> {
  const { site, model } = world
  const verdict = given ?? model.verdictOn(command.clone, true)
  const isStarted = await site.attempt(verdict, () => world.start(command))
  if (!isStarted) await world.start(NO_SEEDS)
  if (command.clone) world.events.add(isStarted ? 'start with a clone' : 'refused clone')
  await site.check([model.started(world.command)], true)
}

export async function startElsewhere(world: World, g: Generator, templates: Templates) {
  const brokers = g.chance(0.12) ? 3 : 1
  const directory = g.chance(0.7) ? join(world.root, `data-${g.step}`) : undefined
  const isProtected = directory !== undefined && g.chance(0.5)
  const clock = g.chance(0.8) ? 'virtual' : 'system'
  await world.moveTo({ brokers, directory, clock, isProtected })
  world.events.add(
    `${brokers > 1 ? 'cluster' : 'broker'} in ${directory ? 'a directory' : 'memory'}`,
  )
  if (isProtected) cpSync(templates(brokers), directory, { recursive: true })
  const command = newCommand(world, g)
  await (directory && g.chance(0.25) ? killStart(world, g, command) : start(world, command))
}

export async function restart(world: World, g: Generator): Promise<void> {
  if (world.place.directory === undefined) {
    world.log('restart()')
    await world.broker.restart()
    await world.reconnect()
    world.model.touch()
    return world.site.check(undefined, true)
  }
  await world.close()
  await start(world, g.chance(0.5) ? world.command : newCommand(world, g))
}

export async function startInvalid(world: World, g: Generator): Promise<void> {
  if (world.place.directory === undefined) return
  const command = newCommand(world, g)
  const { clone } = command
  await world.close()
  if (clone === undefined) {
    world.log('add a seed whose retention.ms would delete its records')
    return start(world, { seeds: [], extraSeed: expiringSeed(g) }, 'refused')
  }
  // A start need not read the files of a clone that it has loaded before, or of one with the same records.
  const isLoaded =
    [...world.model.contents.topics.values()].some((t) => t.origin === clone.name) ||
    world.model.verdictOn(clone, true) === 'either'
  await withDamagedClone(world, clone, g, () =>
    start(world, command, isLoaded ? 'either' : 'refused'),
  )
}

/** Starts with settings that would delete stored records, and then with the earlier ones. */
export async function startStricter(world: World, g: Generator): Promise<void> {
  const { place, model, command } = world
  if (!place.isProtected || place.clock !== 'virtual') return
  const filled = [...model.contents.topics].filter(
    ([, each]) => each.partitions.flatMap(readable).length > 0,
  )
  const topic = g.pick(filled.map(([name]) => name))
  if (topic === undefined) return
  const retaining = (ms: number) => ({ topics: { [topic]: { configs: { 'retention.ms': ms } } } })
  const isTopicConfig = g.chance(0.3)
  await world.close()
  if (isTopicConfig) {
    world.log(`add a seed with retention.ms=1000 for ${topic}`)
    await start(world, { seeds: [], extraSeed: retaining(1000) })
  } else {
    await start(world, { seeds: [], config: g.pick(STRICTER_CONFIGS)! })
    if (g.chance(0.5)) {
      await replace(world, resetOf(world, false))
      await replace(world, undoOf(world))
    }
  }
  await advanceClock(world, g)
  await world.close()
  if (isTopicConfig) {
    world.log(`add a seed with retention.ms=-1 for ${topic}`)
    await start(world, { seeds: [], extraSeed: retaining(-1) })
    await world.close()
  }
  await start(world, command)
}

export async function killIdle(world: World): Promise<void> {
  if (world.place.directory === undefined) return
  const remains = new Remains(world.place.directory)
  await world.close()
  remains.putBack()
  await start(world, world.command)
}

/** A later seed reopens only the transactions of its own run. After a kill, the model cannot know which run has opened one. */
async function disownSeedTransactions(world: World): Promise<void> {
  if (seededOpenTopics(world.model.baseline).length === 0) return
  await world.close()
  await start(world, world.command)
}

/** Kills a start, which the same command must then complete. */
export async function killStart(world: World, g: Generator, command = newCommand(world, g)) {
  const { directory, brokers } = world.place
  if (directory === undefined || world.model.verdictOn(command.clone, true) !== 'accepted') return
  await world.close()
  const nth = g.between(1, g.pick([40, 60, 100])! * brokers)
  const { remains, isInterrupted } = await killDuring(directory, nth, () => world.start(command))
  world.log(isInterrupted ? `killed before write ${nth}` : 'killed afterwards')
  if (isInterrupted) world.events.add('interrupted start')
  await world.close()
  remains.putBack()
  await start(world, command, 'accepted')
  await disownSeedTransactions(world)
}

/** Kills a reset, a restore or an undo. The next start must find the state before it, or the one after it. */
export async function killReplacement(world: World, g: Generator): Promise<void> {
  const { site, model, place } = world
  const candidates = [resetOf(world, g.chance(0.3)), restoreOf(world, g), undoOf(world)]
  const replacement = g.pick(candidates.filter((each) => each?.verdict === 'accepted'))!
  if (place.directory === undefined) return
  world.log(replacement.name)
  const nth = g.between(1, g.pick([15, 40, 80])! * place.brokers)
  const { remains, isInterrupted } = await killDuring(place.directory, nth, replacement.run)
  world.log(isInterrupted ? `killed before write ${nth}` : 'killed afterwards')
  if (isInterrupted) world.events.add(`interrupted ${/^\w+/.exec(replacement.name)}`)
  await world.close()
  remains.putBack()

  // A rollback need not keep open transactions.
  const earlier = [model.state, { ...model.state, contents: imageOf(model.contents) }]
  const states = [...replacement.states, ...(isInterrupted ? earlier : [])]
  const acceptsClone = ({ contents }: State): boolean =>
    model.verdictOn(world.command.clone, true, contents) === 'accepted'
  await world.start(states.every(acceptsClone) && g.chance(0.5) ? world.command : NO_SEEDS)
  for (const id of await site.client.unfinishedTransactions()) await initProducerId(site.client, id)
  await until(async () => (await site.client.unfinishedTransactions()).length === 0, 'the aborts')
  const started = states.map((state) => model.started(world.command, state))
  for (const { contents } of started) endTransactions(contents, 'aborted')
  site.disturbProducers()
  await site.check(started, true)
  const isReset = 'keepTopics' in replacement
  if (isReset && model.contents === started[0]!.contents) model.unchangedSince = 'other'
  await disownSeedTransactions(world)
}
