// A clone is the initial state of a broker, and wins over other seeds.

import { listed } from '../../../util/format.ts'
import { isClone, type LoadedSeed, locateIn } from './loaded-seed.ts'
import type { GroupSeed } from './seed.ts'

const MAX_NAMED = 20

export interface OtherSeeds {
  readonly seeds: readonly LoadedSeed[]
  /** One for each seed that follows a clone in order to change it. */
  readonly warnings: readonly string[]
}

/** Returns the clones, and then the other seeds without the topics, groups and subjects that a clone has. */
export function withClonesFirst(given: readonly LoadedSeed[]): OtherSeeds {
  const clones = given.filter(isClone)
  if (clones.length === 0) return { seeds: given, warnings: [] }
  const topics = new Set(clones.flatMap((each) => Object.keys(each.topics ?? {})))
  const groups = new Set(clones.flatMap((each) => Object.keys(each.groups ?? {})))
  const subjects = new Set(clones.flatMap(({ clone }) => clone.subjects.map(({ name }) => name)))
  const others = given.filter((seed) => !isClone(seed))
  const replaced = new Set(others.flatMap((seed) => namesIn(seed.topics, topics)))
  const seeds: LoadedSeed[] = [...clones]
  const warnings: string[] = []
  for (const [index, seed] of given.entries()) {
    if (isClone(seed)) continue
    seeds.push({
      ...seed,
      topics: without(seed.topics, topics),
      groups: withoutOffsets(without(seed.groups, groups), replaced),
      shareGroups: withoutOffsets(without(seed.shareGroups, groups), replaced),
      schemas: without(seed.schemas, subjects),
    })
    const ignored = [
      ...namesIn(seed.topics, topics).map((name) => `topic ${name}`),
      ...namesIn({ ...seed.groups, ...seed.shareGroups }, groups).map((id) => `group ${id}`),
      ...namesIn(seed.schemas, subjects).map((name) => `subject ${name}`),
    ]
    if (ignored.length === 0 || !given.slice(0, index).some(isClone)) continue
    const message = `The clone replaces this seed's ${listed(ignored, MAX_NAMED)}. To add records or move offsets, load the seed after the start`
    warnings.push(locateIn(seed, { message }))
  }
  return { seeds, warnings }
}

/** Returns a running broker's seed without the partition counts and configs of cloned topics. It can add records. */
export function withoutClonedSettings(
  seed: LoadedSeed,
  cloned: ReadonlySet<string>,
): { readonly seed: LoadedSeed; readonly warnings: readonly string[] } {
  const topics = { ...seed.topics }
  const configured: string[] = []
  for (const name of namesIn(topics, cloned)) {
    const { partitions, configs, ...others } = topics[name] ?? {}
    if (partitions !== undefined || configs !== undefined) topics[name] = others
    if (configs !== undefined) configured.push(name)
  }
  const message = `The clone keeps its own configs of ${listed(configured, MAX_NAMED)}. To change them, use samsa configs set`
  const warnings = configured.length === 0 ? [] : [locateIn(seed, { message })]
  return { seed: { ...seed, topics }, warnings }
}

type Named<T> = Readonly<Record<string, T>>

const namesIn = (named: Named<unknown> | undefined, names: ReadonlySet<string>): string[] =>
  Object.keys(named ?? {}).filter((name) => names.has(name))

const without = <T>(named: Named<T> | undefined, names: ReadonlySet<string>): Named<T> =>
  Object.fromEntries(Object.entries(named ?? {}).filter(([name]) => !names.has(name)))

/** A seed's offsets in a topic that a clone has replaced refer to other records. */
function withoutOffsets<Group extends Partial<GroupSeed>>(
  groups: Named<Group>,
  topics: ReadonlySet<string>,
): Named<Group> {
  const entries: [string, Group][] = []
  for (const [groupId, group] of Object.entries(groups)) {
    const offsets = without(group.offsets, topics)
    const hasOthers = Object.keys(offsets).length > 0 || 'configs' in group
    if (namesIn(group.offsets, topics).length === 0) entries.push([groupId, group])
    else if (hasOthers) entries.push([groupId, { ...group, offsets }])
  }
  return Object.fromEntries(entries)
}
