// The steps that load, copy or replace the contents of a running broker.

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { deserialize, serialize } from 'node:v8'
import type { Seed } from '../../../src/index.ts'
import { runCommand } from '../../../src/tools/cli/run.ts'
import type { Body } from '../../support/broker-fixture.ts'
import { produce } from './client-steps.ts'
import {
  type Clone,
  cloneOf,
  endTransactions,
  ensureTopic,
  imageOf,
  PARTITIONS,
  type PlainSeed,
  withReplicasOf,
} from './contents.ts'
import { DAY_MS, describeSeed, Generator, TOPICS } from './generator.ts'
import { Model, type State, type Verdict } from './model.ts'
import { Site } from './site.ts'
import type { World } from './world.ts'

const BATCH_HEADER_BYTES = 61

export async function createTopic({ broker, site, model, log }: World, g: Generator) {
  const name = g.pick(TOPICS.filter((each) => !model.contents.topics.has(each)))
  if (name === undefined) return
  const replicas = g.between(1, model.brokers)
  log(`create ${name} with ${replicas} replicas`)
  await broker.createTopic(name, { partitions: PARTITIONS[name]!, replicas })
  ensureTopic(model.change(), name, replicas)
  await site.check()
}

/** Aborts all open transactions, and lets default retentions pass. */
export async function advanceClock(world: World, g: Generator): Promise<void> {
  const { broker, site, model } = world
  if (!broker.clock.isVirtual) return
  world.latestMs = Math.max(world.latestMs, Date.now()) + (g.chance(0.5) ? 8 : 0.05) * DAY_MS
  const durationMs = Math.ceil(world.latestMs - broker.clock.now())
  world.log(`advance the clock by ${(durationMs / DAY_MS).toFixed(2)} days`)
  await broker.clock.advance(durationMs)
  endTransactions(model.contents, 'aborted')
  model.touch()
  site.disturbProducers()
  await site.check(undefined, true)
}

async function load(world: World, seed: PlainSeed | Clone, verdict: Verdict): Promise<void> {
  const { broker, site, model } = world
  const isPlain = 'topics' in seed
  world.log(`seed ${isPlain ? describeSeed(seed) : seed.name}`)
  const isLoaded = await site.attempt(verdict, () =>
    broker.seed(isPlain ? seed : world.pathOf(seed)),
  )
  if (!isLoaded) return site.check()
  const before = model.contents
  await site.check(isPlain ? [model.afterSeed(seed)] : model.afterClone(seed))
  model.noteSeed(isPlain ? seed : undefined, before)
}

export const addSeed = (world: World, g: Generator): Promise<void> =>
  load(world, g.seed(), 'accepted')

export async function seedClone(world: World, g: Generator): Promise<void> {
  const clone = g.pick(world.clones)
  if (clone !== undefined) await load(world, clone, world.model.verdictOn(clone, false))
}

/** Returns a seed with a topic whose own retention would delete its record. */
export function expiringSeed(g: Generator): Seed {
  const { topics, groups } = g.seed()
  const records = [{ value: 'expired', timestamp: Date.now() - 30 * DAY_MS }]
  return {
    topics: { ...topics, expiring: { configs: { 'retention.ms': DAY_MS }, records } },
    groups,
  }
}

export async function seedExpiring({ broker, site }: World, g: Generator): Promise<void> {
  site.log('seed records that their retention.ms would delete')
  await site.attempt('refused', () => broker.seed(expiringSeed(g)))
  await site.check()
}

export async function takeSnapshot(world: World, g: Generator): Promise<void> {
  const { broker, site, model } = world
  const name = `snapshot-${g.step}`
  const isSerialized = g.chance(0.5)
  world.log(`${name}${isSerialized ? ', through v8.serialize' : ''}`)
  const taken = await broker.snapshot()
  const value = isSerialized ? deserialize(serialize(taken)) : taken
  world.snapshots.push({
    name,
    value,
    contents: withReplicasOf(model.brokers, imageOf(model.contents)),
  })
  await site.check()
}

export async function takeClone(world: World, g: Generator): Promise<void> {
  const { contents } = world.model
  const topics = g.some(contents.topics.keys())
  if (topics.length === 0) return
  const groups = [...contents.groups]
    .filter(([, commits]) => commits.some(({ topic }) => topics.includes(topic)) && g.chance(0.8))
    .map(([groupId]) => groupId)
  const startsAtGroups = g.chance(0.4)
  const name = `clone-${g.step}`
  const copy = cloneOf(contents, topics, groups, startsAtGroups)
  const clone = { name, contents: withReplicasOf(world.model.brokers, copy) }
  const selection = [
    `--topics=${topics.join()}`,
    ...groups.map((groupId) => `--groups=${groupId}`),
    ...(startsAtGroups ? [] : ['--from=earliest']),
  ]
  world.log(`samsa clone ${name} ${selection.join(' ')}`)
  const args = [world.pathOf(clone), `--bootstrap=${world.broker.bootstrapServers}`, ...selection]
  const environment = {
    XDG_STATE_HOME: world.root,
    XDG_CONFIG_HOME: world.root,
    TMPDIR: world.root,
  }
  await runCommand('clone', args, environment, undefined, { notify: () => {} })
  world.clones.push(clone)
  await world.site.check()
}

/** A reset, a restore or an undo. */
export interface Replacement {
  readonly name: string
  readonly verdict: Verdict
  readonly run: () => Promise<void>
  /** The states that it may leave if it succeeds. */
  readonly states: readonly State[]
  /** Present for a reset. */
  readonly keepTopics?: boolean
}

export function resetOf({ broker, model }: World, keepTopics: boolean): Replacement {
  return {
    name: keepTopics ? 'reset, keeping the topics' : 'reset',
    verdict: 'accepted',
    run: () => broker.reset({ keepTopics }),
    states: [model.afterReset(keepTopics)],
    keepTopics,
  }
}

export function restoreOf({ broker, model, snapshots }: World, g: Generator) {
  const snapshot = g.pick(snapshots)
  if (snapshot === undefined) return undefined
  return {
    name: `restore ${snapshot.name}`,
    verdict: 'accepted',
    run: () => broker.restore(snapshot.value),
    states: [model.afterRestore(snapshot.contents)],
  } satisfies Replacement
}

export function undoOf({ broker, model }: World): Replacement {
  const states = model.afterUndo()
  const mayFail = model.state.undo.includes(undefined)
  const verdict = states.length === 0 ? 'refused' : mayFail ? 'either' : 'accepted'
  return { name: 'undo', verdict, run: () => broker.undoReset(), states }
}

export async function replace({ site, model, log }: World, replacement: Replacement | undefined) {
  if (replacement === undefined) return
  log(replacement.name)
  if (!(await site.attempt(replacement.verdict, replacement.run))) return site.check()
  site.disturbProducers()
  if (replacement.keepTopics === undefined) model.change()
  else model.noteReset(replacement.keepTopics)
  await site.check(replacement.states)
}

/** Runs several replacements without a write between them, and reads the undo that they leave. */
export async function replaceRepeatedly(world: World, g: Generator): Promise<void> {
  if (g.chance(0.5)) await addSeed(world, g)
  const restore = () => restoreOf(world, new Generator(world.snapshots.length, g.step))
  const kinds = [restore, restore, () => resetOf(world, g.chance(0.35)), () => undoOf(world)]
  for (let i = 0; i < 2; i++) await replace(world, g.pick(kinds)!())
  await replace(world, undoOf(world))
}

/** Returns the byte arrays at any depth of a value. */
function byteArraysOf(value: unknown): Uint8Array[] {
  if (value instanceof Uint8Array) return [value]
  if (typeof value !== 'object' || value === null) return []
  return [...(value instanceof Map ? value.values() : Object.values(value))].flatMap(byteArraysOf)
}

export async function restoreDamaged(world: World, g: Generator): Promise<void> {
  const snapshot = g.pick(world.snapshots)
  if (snapshot === undefined) return
  const copy = deserialize(serialize(snapshot.value))
  const batches = g.pick(byteArraysOf(copy).filter(({ length }) => length > BATCH_HEADER_BYTES))
  if (batches !== undefined) batches[batches.length - 1]! ^= 0xff
  world.log(`restore ${batches ? `${snapshot.name} with a wrong byte` : 'an empty object'}`)
  await world.site.attempt('refused', () => world.broker.restore(batches ? copy : {}))
  await world.site.check()
}

/** Removes or damages one of a clone's files during a task. */
export async function withDamagedClone(
  world: World,
  clone: Clone,
  g: Generator,
  task: () => Promise<void>,
): Promise<void> {
  const files = readdirSync(world.pathOf(clone)).filter((name) => name !== '.gitignore')
  const file = g.pick(files.sort())!
  const path = join(world.pathOf(clone), file)
  const content = readFileSync(path)
  const damage = g.pick(['remove', 'truncate', 'change'] as const)!
  world.log(`${damage} ${file} of ${clone.name}`)
  const damaged = Buffer.from(content)
  damaged[damaged.length - 2]! ^= 0xff
  if (damage === 'remove') rmSync(path)
  else writeFileSync(path, damage === 'change' ? damaged : content.subarray(0, -5))
  await task()
  writeFileSync(path, content)
}

export async function useDamagedClone(world: World, g: Generator): Promise<void> {
  const { clone: startupClone } = world.command
  const clone = startupClone ?? g.pick(world.clones)
  if (clone === undefined) return
  await withDamagedClone(world, clone, g, () =>
    startupClone === undefined
      ? load(world, clone, 'refused')
      : replace(world, { ...resetOf(world, g.chance(0.3)), verdict: 'either' }),
  )
}

async function control(method: string, url: string, body?: string): Promise<Body> {
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(url, { method, headers, body: body ?? null })
  const text = await response.text()
  if (!response.ok) throw new Error(`control API: ${method} returned ${response.status}: ${text}`)
  return JSON.parse(text || '{}')
}

/** Runs a test on an isolated broker, as the kits do. */
export async function isolate(world: World, g: Generator): Promise<void> {
  world.log('start an isolated broker')
  const url = `${world.broker.controlUrl}/isolated-brokers`
  const { id, bootstrapServers, controlUrl } = await control('POST', url, '{}')
  const model = new Model(world.model.brokers)
  model.baseline = world.model.baseline
  const site = new Site(model, (line) => world.log(`isolated: ${line}`))
  site.client.connect(bootstrapServers)
  try {
    await site.check([model.afterReset(false)])
    for (let i = 0; i < 2; i++) await produce(site, g)
    const keepTopics = g.chance(0.5)
    site.log(`reset, keepTopics=${keepTopics}`)
    await control('POST', `${controlUrl}/reset?keepTopics=${keepTopics}`, '{}')
    site.disturbProducers()
    await site.check([model.afterReset(keepTopics)])
    await produce(site, g)
  } finally {
    site.client.close()
  }
  await control('DELETE', `${url}/${id}`)
  await world.site.check()
}
