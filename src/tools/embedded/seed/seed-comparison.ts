import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import type { TopicImage } from '../../../metadata/topic.ts'
import { counted } from '../../../util/format.ts'
import { groupIdListing, groupIds } from '../../admin/inspect/groups.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import { LazyRegistry } from '../../schema-registry/lazy-registry.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { stricterConfigs } from './cleanup-settings.ts'
import { withClonesFirst } from './clone-precedence.ts'
import { DeclaredState, type DeclaredTopic } from './declared-state.ts'
import type { LoadedSeed } from './loaded-seed.ts'
import { ALL_CONTEXTS } from './schema-seed.ts'
import {
  type SeededRecords,
  type SeededTopic,
  type SeedHistory,
  SeedRecord,
} from './seed-record.ts'
import { openHistory } from './seed-tracker.ts'
import { lookUpVersions } from './subject-updates.ts'

/** A way in which a broker differs from a new one with the same seeds. */
export interface SeedDifference {
  readonly resource: 'topic' | 'subject' | 'group'
  readonly name: string
  /** `leftover` is the effect of an earlier seed. */
  readonly kind: 'edited' | 'incomplete' | 'missing' | 'changed' | 'leftover'
  /** Continues a sentence that starts with the resource and its name. */
  readonly text: string
  /** The arguments of the `samsa` command that removes the difference. */
  readonly command?: readonly string[]
  /** Whether a restart removes it, after that command if there is one. Without either, it takes a fresh start. */
  readonly needsRestart?: boolean
  /** Distinguishes the differences that have the same text, such as two edits of a topic's records. */
  readonly revision?: string | undefined
}

type Finding = Omit<SeedDifference, 'resource' | 'name'>

const REMOVED: Finding = { kind: 'leftover', text: 'is no longer in the seed' }

/** Compares a broker with its startup seeds. The records, topics and schemas that clients add are no differences. */
export class SeedComparison {
  readonly #declared: DeclaredState
  /** The differences of subjects and groups that the start has found. */
  readonly #atStart: SeedDifference[] = []
  private readonly running: () => LocalBrokers

  private constructor(running: () => LocalBrokers, seeds: readonly LoadedSeed[]) {
    this.running = running
    this.#declared = new DeclaredState(withClonesFirst(seeds).seeds)
  }

  /** Completes the history of a broker that has just applied these tracked seeds. */
  static async open(
    running: () => LocalBrokers,
    seeds: readonly LoadedSeed[],
  ): Promise<SeedComparison> {
    const comparison = new SeedComparison(running, seeds)
    const record = new SeedRecord(running())
    const history = openHistory(record, running())
    const { clocks, logger } = running().services
    const registry = new LazyRegistry({ brokers: running, clocks, logger })
    try {
      if (history.subjects.size > 0)
        await comparison.#compareSubjects(history, await registry.get())
    } finally {
      await registry.close()
    }
    if (history.groups.size > 0) await comparison.#compareGroups(history)
    record.trySave(logger)
    return comparison
  }

  declaresTopic(name: string): boolean {
    return this.#declared.topics.has(name)
  }

  /** @throws NotRunningError, DiskError */
  async differences(): Promise<readonly SeedDifference[]> {
    const { topics, groups } = new SeedRecord(this.running()).history ?? {}
    // In a cluster, the broker with the history can be stopped.
    if (topics === undefined) return this.#atStart
    const names = new Set([...this.#declared.topics.keys(), ...topics.keys()])
    const found = [...names].flatMap((name) =>
      this.#compareTopic(name, topics.get(name)).map(
        (each): SeedDifference => ({ resource: 'topic', name, ...each }),
      ),
    )
    return [...found, ...(await this.#withMissingGroups([...groups!.keys()]))]
  }

  /** Replaces the findings of the start for each seeded group that no longer exists. */
  async #withMissingGroups(seeded: readonly string[]): Promise<readonly SeedDifference[]> {
    if (seeded.length === 0) return this.#atStart
    await this.running().waitForGroupsLoaded()
    const { items, gaps } = await groupIdListing(this.running())
    if (gaps.length > 0) return this.#atStart
    const existing = new Set(items)
    const gone = seeded.filter((name) => !existing.has(name))
    return [
      ...this.#atStart.filter(({ resource, name }) => resource !== 'group' || !gone.includes(name)),
      ...gone
        .filter((name) => this.#declared.groups.has(name))
        .map((name) => this.#missingGroup(name)),
    ]
  }

  /** A start seeds a group only if its topics have the partitions that the seed specifies. */
  #missingGroup(name: string): SeedDifference {
    const missing = { resource: 'group', name, kind: 'missing', needsRestart: true } as const
    const { topicsByName } = this.running().services.metadata
    for (const topic of this.#declared.groupTopics.get(name)!) {
      const wanted = this.#declared.topics.get(topic)?.partitions ?? 0
      if ((topicsByName.get(topic)?.partitions.size ?? wanted) >= wanted) continue
      const command = ['topics', 'alter', topic, '--partitions', `${wanted}`]
      return { ...missing, text: 'has expired or was deleted', command }
    }
    return { ...missing, text: 'has expired or was deleted, and the next start seeds it again' }
  }

  #compareTopic(name: string, recorded: SeededTopic | undefined): readonly Finding[] {
    const declared = this.#declared.topics.get(name)
    const topic = this.running().services.metadata.topicsByName.get(name)
    if (topic === undefined)
      return declared ? [{ kind: 'missing', text: 'was deleted', needsRestart: true }] : []
    const command = ['topics', 'delete', name]
    const seeded = recorded?.id === topic.id ? recorded : undefined
    if (declared === undefined) return seeded ? [{ ...REMOVED, command, revision: topic.id }] : []
    const records = this.#compareRecords(declared, seeded?.records)
    const content: Finding[] = [
      ...(records ? [{ revision: `${topic.id} ${declared.digest}`, ...records }] : []),
      ...this.#compareLayout(topic, declared, seeded),
    ]
    return [
      ...content.map(
        (each): Finding => ({ command, needsRestart: true, revision: topic.id, ...each }),
      ),
      ...this.#compareConfigs(name, declared, seeded),
    ]
  }

  #compareRecords({ digest }: DeclaredTopic, records?: SeededRecords): Finding | undefined {
    if (records === undefined) {
      return digest === undefined
        ? undefined
        : { kind: 'missing', text: "lacks the seed's records" }
    }
    if (!records.isComplete)
      return { kind: 'incomplete', text: 'has the records of a seed that did not finish' }
    if (records.digest !== digest)
      return {
        kind: 'edited',
        text: 'was loaded before its seed records or their schema were edited',
      }
    return undefined
  }

  *#compareLayout(
    topic: TopicImage,
    declared: DeclaredTopic,
    seeded?: SeededTopic,
  ): Iterable<Finding> {
    const defaults = this.running().services.config.current
    const { size } = topic.partitions
    const wanted = declared.partitions ?? defaults.get('num.partitions')
    // Without a specified count, the records or a client can have raised the default.
    const isBinding = declared.partitions !== undefined || seeded?.partitions !== wanted
    if (isBinding && size !== wanted) {
      const text = `has ${counted(size, 'partition')} instead of ${wanted}`
      const command = ['topics', 'alter', topic.name, '--partitions', `${wanted}`]
      yield { kind: 'changed', text, ...(size < wanted && { command }) }
    }
    const replicas = topic.partitions.get(0)?.replicas.length ?? 0
    const factor = defaults.get('default.replication.factor')
    if (seeded && seeded.replicas !== factor && replicas !== factor) {
      yield { kind: 'changed', text: `has ${counted(replicas, 'replica')} instead of ${factor}` }
    }
  }

  *#compareConfigs(name: string, declared: DeclaredTopic, seeded?: SeededTopic): Iterable<Finding> {
    const { services } = this.running()
    const { metadata, config } = services
    const current = metadata.configs(ConfigResourceType.TOPIC, name)
    const riskOf = (configs: Iterable<readonly [string, string]>): string => {
      const deletes = stricterConfigs(services, current, new Map(configs)).length > 0
      return deletes ? ' (matching the seed can delete older records)' : ''
    }
    for (const [key, value] of declared.configs) {
      if (current.get(key) === value) continue
      const text = `no longer has ${key}=${value}${riskOf([...current, [key, value]])}`
      yield { kind: 'changed', text, command: ['configs', 'set', 'topic', name, `${key}=${value}`] }
    }
    for (const [key, value] of seeded?.configs ?? []) {
      if (declared.configs.has(key) || current.get(key) !== value) continue
      if (config.topicConfig(new Map()).text(key) === value) continue
      const text = `has ${key}=${value} from an earlier seed${riskOf([...current].filter(([other]) => other !== key))}`
      yield { kind: 'leftover', text, command: ['configs', 'unset', 'topic', name, key] }
    }
  }

  async #compareSubjects({ subjects }: SeedHistory, registry: SchemaRegistry): Promise<void> {
    const existing = new Set(await registry.subjects({ subjectPrefix: ALL_CONTEXTS }))
    const all = [...this.#declared.subjects]
    const versions = new Map<string, number>()
    // A lookup parses the schema, so it runs only after an edit.
    if (all.some(([name, { digest }]) => subjects.get(name)?.digest !== digest)) {
      await lookUpVersions(registry, all, versions)
    }
    for (const [name, seeded] of subjects) {
      const report = (finding: Finding) =>
        this.#atStart.push({ resource: 'subject', name, ...finding })
      const declared = this.#declared.subjects.get(name)
      if (!existing.has(name)) {
        if (declared?.versions?.length) report({ kind: 'missing', text: 'was deleted' })
        if (declared === undefined) subjects.delete(name)
        continue
      }
      if (declared === undefined) {
        report(REMOVED)
        continue
      }
      const latest = (await registry.versions(name)).at(-1)
      seeded.isPending = false
      seeded.version ??= latest
      if (versions.get(name) === latest) {
        seeded.version = latest
        seeded.digest = declared.digest
      } else if (seeded.digest !== declared.digest && seeded.version === latest) {
        report({
          kind: 'leftover',
          text: `has its latest version (${latest}) from an earlier seed`,
        })
      }
      if (seeded.compatibility === undefined || declared.compatibility !== undefined) continue
      const { compatibilityLevel: level } = await registry.config(name, { defaultToGlobal: true })
      if (
        level === seeded.compatibility &&
        level !== (await registry.config()).compatibilityLevel
      ) {
        report({ kind: 'leftover', text: `has the compatibility ${level} from an earlier seed` })
      }
    }
  }

  async #compareGroups({ groups }: SeedHistory): Promise<void> {
    await this.running().waitForGroupsLoaded()
    const existing = new Set(await groupIds(this.running()))
    for (const [name, digest] of groups) {
      const report = (finding: Finding) =>
        this.#atStart.push({ resource: 'group', name, ...finding })
      const declared = this.#declared.groups.get(name)
      if (!existing.has(name)) groups.delete(name)
      else if (declared === undefined) report({ ...REMOVED, command: ['groups', 'delete', name] })
      else if (declared !== digest)
        report({
          kind: 'edited',
          text: 'was created before its seed was edited',
          revision: declared,
        })
    }
  }
}
