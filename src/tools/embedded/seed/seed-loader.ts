import { hasCode } from '../../../client/retry.ts'
import { addressText } from '../../../env/net/address-text.ts'
import { WorkBudget } from '../../../env/time/scheduler.ts'
import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import { ErrorCode, errorName, KafkaError } from '../../../protocol/errors.ts'
import type { Locate, Problem } from '../../../util/key-path.ts'
import type { Admin } from '../../admin/admin.ts'
import { configTexts } from '../../admin/config-texts.ts'
import { groupIds } from '../../admin/inspect/groups.ts'
import { commitsOf } from '../../admin/offsets-by-topic.ts'
import type { OffsetToCommit } from '../../admin/views.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { SourceRecord } from '../../record-io/read/record-source.ts'
import type { TopicBindings } from '../../record-io/schemas/topic-binding.ts'
import { prepareRecord } from '../../record-io/write/produce-records.ts'
import { type ImportTopic, RecordImport } from '../../record-io/write/record-import.ts'
import type { TopicConfigs } from '../../record-io/write/record-summary.ts'
import { SCHEMAS_TOPIC } from '../../schema-registry/model.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { AppliedSubjects } from './applied-subjects.ts'
import { stricterConfigs } from './cleanup-settings.ts'
import { DeclaredState } from './declared-state.ts'
import { type LoadedSeed, locateIn } from './loaded-seed.ts'
import { mergeConfigs, withoutMergedConfigs } from './merged-configs.ts'
import { keepPartitionCounts } from './partition-changes.ts'
import { type ResolvedTopic, resolveTopic, withTopicFiles } from './resolved-topics.ts'
import { ALL_CONTEXTS } from './schema-seed.ts'
import type { GroupSeed, Seed, ShareGroupSeed, TopicRecordSeed, TopicSeed } from './seed.ts'
import { bindingsOf, fileBindingsOf } from './seed-bindings.ts'
import { SeedRecord } from './seed-record.ts'
import { SeedRetention } from './seed-retention.ts'
import type { SeedSerializer } from './seed-serializer.ts'
import { allRecords } from './seed-sources.ts'
import { hasHadRecords, SeedTracker } from './seed-tracker.ts'
import { type RecordRun, runsOf, TransactionWriter } from './seed-transactions.ts'
import { shareGroupsWarning } from './share-groups-warning.ts'
import { registerSubjects } from './subject-registration.ts'
import { SubjectUpdates } from './subject-updates.ts'

type Topics = readonly (readonly [name: string, seed: TopicSeed | null])[]
type ResolvedTopics = ReadonlyMap<string, ResolvedTopic>

export interface SeedLoaderOptions {
  readonly running: LocalBrokers
  readonly admin: Admin
  /** The logical time, used for record timestamps. */
  readonly nowMs: () => number
  /** Required if the seed uses schemas. */
  readonly registry?: () => Promise<SchemaRegistry>
  /** The schemas that earlier seeds have bound to topics. */
  readonly bindings?: TopicBindings
  /** Receives the open transactions, which the caller then writes (default: the loader does). */
  readonly deferOpen?: ((run: RecordRun) => void) | undefined
  /** Leaves schema validation to the broker. The check in advance reads all schemas. */
  readonly skipsValidation?: boolean
  /** Writes as a producer does: a new topic has the broker's defaults, whichever partitions and times its records have. */
  readonly actsAsProducer?: boolean
}

/** The records of a seed, which are valid for their schemas. */
export interface SeedInput {
  readonly serializer: SeedSerializer | undefined
  readonly listed: ReadonlyMap<string, SourceRecord[]>
  readonly records: RecordImport
  readonly warnings: readonly Problem[]
}

/** Applies seeds through ordinary Kafka requests. */
export class SeedLoader {
  /** The topics that earlier seeds of this loader have created. */
  readonly #created = new Set<string>()
  #bindings: TopicBindings | undefined
  private readonly options: SeedLoaderOptions

  constructor(options: SeedLoaderOptions) {
    this.options = options
    this.#bindings = options.bindings
  }

  /** Reads a seed's records while the broker serves clients. A worker thread generates them. @throws like {@link apply} */
  readAhead(seed: LoadedSeed): Promise<SeedInput> {
    return locatingErrors(this.#read(seed, Object.entries(seed.topics ?? {}), true), locator(seed))
  }

  /**
   * Checks all records of a seed, and then applies it.
   * @param filled topics that get no records
   * @param input the result of {@link readAhead}
   * @returns warnings
   * @throws TypeError, KafkaError or RegistryError that names the rejected record, topic, group or subject
   */
  async apply(
    seed: LoadedSeed,
    filled: ReadonlySet<string> = new Set(),
    input?: SeedInput,
  ): Promise<string[]> {
    const locate = locator(seed)
    return (await locatingErrors(this.#apply(seed, filled, input), locate)).map(locate)
  }

  /**
   * Applies the startup seeds. Existing groups and partition counts are left unchanged, and so are the records of
   * topics that have had records, so that a second start does not add the same records again.
   * @returns warnings
   * @throws TypeError, KafkaError or RegistryError if a seed cannot be applied
   */
  async begin(seeds: readonly LoadedSeed[]): Promise<string[]> {
    if (seeds.length === 0) return []
    const { running, admin } = this.options
    const { metadata } = running.services
    this.#bindings = fileBindingsOf(seeds)
    const record = new SeedRecord(running)
    const applied = new AppliedSubjects(record)
    await running.waitForGroupsLoaded()
    // Look these up first, so that data from one seed does not count as existing for the next.
    const groups = new Set(await groupIds(running))
    const subjects = new Set(await this.#subjects(seeds))
    const names = seeds.flatMap(({ topics = {} }) => Object.keys(topics))
    const filled = new Set(names.filter((name) => hasHadRecords(running, name)))
    const tracked = seeds.filter(({ isTracked }) => isTracked)
    const tracker = tracked.length > 0 ? new SeedTracker(running, record, tracked) : undefined
    tracker?.begin({ groups, subjects })
    const counts = new Map(
      [...metadata.topicsByName].map(([name, { partitions }]) => [name, partitions.size]),
    )
    const merged = mergeConfigs(seeds, filled)
    const warnings: string[] = []
    try {
      for (const [name, { configs, locate }] of merged) {
        await locatingErrors(admin.validateTopicConfigs(name, configTexts(configs)), (error) =>
          locate(error.message),
        )
      }
      for (const seed of seeds) {
        this.#bindings = bindingsOf([seed], this.#bindings)
        const absent = {
          ...seed,
          topics: withoutMergedConfigs(seed, merged),
          ...(seed.skipsExistingTopics && {
            topics: without(seed.topics, new Set(metadata.topicsByName.keys())),
          }),
          groups: without(seed.groups, groups),
          shareGroups: without(seed.shareGroups, groups),
        }
        const skipped = shareGroupsWarning(Object.keys(absent.shareGroups), metadata.features)
        if (skipped !== undefined) {
          warnings.push(skipped)
          absent.shareGroups = {}
        }
        const fitted = keepPartitionCounts(absent, counts, () => this.#address())
        const unwritten = new Set([...filled, ...fitted.deferred])
        warnings.push(
          ...fitted.warnings,
          ...(await this.#applyEdited(fitted.seed, subjects, applied, unwritten)),
        )
        tracker?.finish(seed, fitted.deferred)
      }
      for (const [name, { configs, locate }] of merged) {
        // The command that tracks the seeds reports the deletions itself.
        const changes = this.#configChanges(name, { configs }, tracker === undefined)
        await locatingErrors(admin.setTopicConfigs(name, configTexts(configs)), (error) =>
          locate(error.message),
        )
        warnings.push(...changes.map(locate))
      }
    } catch (error) {
      // The changes so far remain, and the next start would not report them.
      if (error instanceof Error)
        error.message = [error.message, ...warnings, ...this.#conflictHints(error, seeds)].join(
          '; ',
        )
      throw error
    }
    applied.save()
    return warnings
  }

  /** Names the stored compaction configs that no seed sets, because the error blames only the seed. */
  #conflictHints(error: Error, seeds: readonly LoadedSeed[]): string[] {
    const { metadata } = this.options.running.services
    return [...new DeclaredState(seeds).topics].flatMap(([topic, { configs }]) =>
      [...metadata.configs(ConfigResourceType.TOPIC, topic)]
        .filter(([name, value]) => !configs.has(name) && canCause(error, name, value))
        .map(
          ([name, value]) => `topic ${topic} still has ${name}=${value}, unless the seed sets it`,
        ),
    )
  }

  /** Like {@link apply}, but an edit that an existing subject rejects is only a warning. */
  async #applyEdited(
    seed: LoadedSeed,
    existing: ReadonlySet<string>,
    applied: AppliedSubjects,
    filled: ReadonlySet<string>,
  ): Promise<string[]> {
    const { schemas = {}, topics = {} } = seed
    const locate = locator(seed)
    if (!Object.keys(schemas).some((name) => existing.has(name))) {
      for (const [name, subject] of Object.entries(schemas)) applied.add(name, subject)
      return this.apply(seed, filled)
    }
    const updates = new SubjectUpdates(await this.options.registry!(), existing, applied)
    const { warnings } = updates
    try {
      await updates.apply(schemas, Object.values(without(topics, filled)).some(needsSchema))
      const rest = { ...seed, schemas: {}, schemaVersions: updates.versions }
      return [...warnings, ...(await this.#apply(rest, filled))].map(locate)
    } catch (error) {
      // A record may be invalid only because its schema was rejected.
      if (error instanceof Error) error.message = [error, ...warnings].map(locate).join('; ')
      throw error
    }
  }

  /** Returns the first client listener of a running broker. */
  #address(): string {
    const { metadata, nodeId } = this.options.running.services
    return addressText(metadata.brokers.get(nodeId)!.listeners[0]!)
  }

  async #read(given: LoadedSeed, unfilled: Topics, usesWorker: boolean): Promise<SeedInput> {
    const seed = withTopicFiles(given)
    const topics = await this.#resolveSchemas(seed, unfilled)
    const serializer = await this.#serializer(seed, topics)
    const listed = await listedRecords(topics, serializer)
    if (seed.records !== undefined && serializer === undefined)
      return { serializer, listed, warnings: [], records: seed.records }
    const nowMs = this.options.nowMs()
    const { source, warnings } = await allRecords(
      listed,
      topics,
      seed,
      serializer,
      nowMs,
      usesWorker,
    )
    return { serializer, listed, warnings, records: await RecordImport.read(source) }
  }

  async #apply(
    seed: LoadedSeed,
    filled: ReadonlySet<string>,
    given?: SeedInput,
  ): Promise<Problem[]> {
    const { running, nowMs, registry } = this.options
    const topics = Object.entries(seed.topics ?? {})
    const unfilled = topics.filter(([name]) => !filled.has(name))
    const input = given ?? (await this.#read(seed, unfilled, false))
    const { serializer, listed, records } = input
    const planned = new Map(topics.map(([name, each]) => [name, this.#plan(name, each, records)]))
    const { topicsByName } = running.services.metadata
    const absent = topics.filter(([name]) => !topicsByName.has(name))
    const present = topics.filter(([name]) => topicsByName.has(name))
    const targets = new Map(unfilled.map(([name]) => [name, planned.get(name)!]))
    const warnings = [
      ...withoutKeys(seed.warnings ?? []),
      ...(serializer?.warnings ?? []),
      ...input.warnings,
      ...records.findProblems(targets, nowMs()),
      ...withoutKeys(topics.flatMap(([name, each]) => this.#configChanges(name, each))),
    ]
    const retention = this.#planRetention(seed, records, targets)
    if (targets.size > 0) await records.checkSchemas(registry!)
    if (topics.length > 0) this.#checkOffsets(seed, planned)

    const { schemas = {} } = seed
    // Records can be validated only when the seed's own schemas have their ids.
    const hasSchemas = Object.keys(schemas).length > 0
    if (!hasSchemas) warnings.push(...(await this.#validate(records, targets)))

    const areCreated = await this.#createTopics(absent, planned, retention)
    // No record is written yet, and the other writer's topic may differ from the plan.
    if (!areCreated) return this.#apply(seed, filled, input)
    for (const [name, each] of present) {
      await this.options.admin.setTopicConfigs(name, retention.configsOf(name, each))
    }
    if (hasSchemas) await registerSubjects(await registry!(), schemas)
    await serializer?.assignIds()
    if (hasSchemas) warnings.push(...(await this.#validate(records, targets)))
    if (targets.size > 0) warnings.push(...withoutKeys(await records.registerSchemas(running)))
    await records.reportingProgress(async () => {
      const transactional = unfilled.filter(([, each]) => each?.records?.some(isTransactional))
      for (const [name] of transactional) targets.delete(name)
      await records.write({ brokers: running, topics: targets, nowMs })
      for (const [name, each] of transactional) {
        await this.#writeRuns(name, planned.get(name)!, each!, listed.get(name)!)
      }
      await this.#applyGroups(seed)
    })
    return warnings
  }

  /** @throws TypeError if an existing topic would delete the records */
  #planRetention(
    seed: LoadedSeed,
    records: RecordImport,
    targets: ReadonlyMap<string, ImportTopic>,
  ): SeedRetention {
    const { running, nowMs, actsAsProducer } = this.options
    const { metadata } = running.services
    const retention = new SeedRetention()
    for (const [name, target] of actsAsProducer ? [] : targets) {
      const isNew = this.#created.has(name) || !metadata.topicsByName.has(name)
      const earlier = isNew ? metadata.configs(ConfigResourceType.TOPIC, name).keys() : []
      const seeded = new Set([...earlier, ...configTexts(seed.topics![name]?.configs).keys()])
      retention.add(name, records.findExpiries(name, target, nowMs()), { isNew, seeded })
    }
    return retention
  }

  async #validate(
    records: RecordImport,
    targets: ReadonlyMap<string, ImportTopic>,
  ): Promise<Problem[]> {
    const { running, registry, skipsValidation } = this.options
    if (skipsValidation || targets.size === 0) return []
    const { own } = running.services.config.current
    if (!own.get('samsa.schema.validation.enable')) return []
    const settings = { isEnabled: true, decodes: own.get('samsa.schema.validation.payload.enable') }
    const warnings = await records.validate(targets, {
      brokers: running,
      registry,
      settings,
      serializerAdvice: (part, subject) => `set ${part}Schema to ${subject}`,
    })
    return withoutKeys(warnings)
  }

  async #writeRuns(
    name: string,
    { partitions, configs }: ImportTopic,
    seed: TopicSeed,
    records: readonly SourceRecord[],
  ): Promise<void> {
    const { running, nowMs, deferOpen } = this.options
    const maxBatchBytes = Number(configs('max.message.bytes') ?? Number.POSITIVE_INFINITY)
    const writer = new TransactionWriter(running, nowMs)
    const prepared = records.map(({ record }) => record)
    const topic = { name, partitions, maxBatchBytes }
    let start = 0
    for (const run of runsOf(topic, prepared, (index) => seed.records![index]!.transaction)) {
      try {
        if (run.transaction === 'open' && deferOpen !== undefined) deferOpen(run)
        else await writer.write(run)
      } catch (error) {
        if (error instanceof Error) {
          error.message += `. The seed's topics with transactions were written up to ${records[start]!.at}, and possibly beyond: delete them before you load it again`
        }
        throw error
      }
      start += run.records.length
    }
  }

  async #applyGroups({ groups = {}, shareGroups = {} }: Seed): Promise<void> {
    for (const [groupId, seed] of Object.entries(groups)) {
      await this.options.admin.commitOffsets(groupId, this.#commits(seed))
    }
    for (const [groupId, seed] of Object.entries(shareGroups)) await this.#share(groupId, seed)
  }

  /** Returns the existing subjects. Loads the registry only if a seed has schemas. */
  async #subjects(seeds: readonly Seed[]): Promise<readonly string[]> {
    const isConcerned = seeds.some(({ schemas = {} }) => Object.keys(schemas).length > 0)
    const registry = isConcerned ? await this.options.registry?.() : undefined
    return registry?.subjects({ subjectPrefix: ALL_CONTEXTS, deleted: true }) ?? []
  }

  async #resolveSchemas(seed: LoadedSeed, topics: Topics): Promise<ResolvedTopics> {
    const { running, registry, actsAsProducer } = this.options
    const context = {
      bindings: bindingsOf([seed], this.#bindings),
      registry: registry!,
      hasSchemas:
        !actsAsProducer && !!registry && running.services.metadata.topicsByName.has(SCHEMAS_TOPIC),
    }
    const resolved = new Map<string, ResolvedTopic>()
    for (const [name, topic] of topics)
      resolved.set(name, await resolveTopic(seed, name, topic, context))
    return resolved
  }

  /** Loads the registry only if some records need a schema. */
  async #serializer(
    { schemas = {}, schemaVersions }: LoadedSeed,
    topics: ResolvedTopics,
  ): Promise<SeedSerializer | undefined> {
    if (!topics.values().some(hasSchema)) return undefined
    const { SeedSerializer } = await import('./seed-serializer.ts')
    return new SeedSerializer(await this.options.registry!(), schemas, schemaVersions)
  }

  /** Describes a topic as it will be when the records are written. @throws TypeError */
  #plan(name: string, seed: TopicSeed | null, records: RecordImport): ImportTopic {
    const { metadata, config } = this.options.running.services
    const existing = metadata.topicsByName.get(name)?.partitions.size
    const wanted = seed?.partitions
    if (existing !== undefined && wanted !== undefined && wanted !== existing) {
      throw new TypeError(
        `Topic ${name} already has ${existing} partitions, but the seed specifies ${wanted}. Change the seed or the topic, or delete the topic`,
      )
    }
    const summary = records.summaries.get(name)
    const implied = () => summary?.impliedPartitions(name) ?? 1
    const partitions =
      existing ??
      wanted ??
      (this.options.actsAsProducer ? config.current.get('num.partitions') : undefined) ??
      summary?.exportedPartitions(name) ??
      Math.max(implied(), config.current.get('num.partitions'))
    return { partitions, configs: this.#configs(name, seed) }
  }

  #configs(topic: string, seed: TopicSeed | null): TopicConfigs {
    const { metadata, config } = this.options.running.services
    const own = [
      ...metadata.configs(ConfigResourceType.TOPIC, topic),
      ...configTexts(seed?.configs),
    ]
    try {
      const effective = config.topicConfig(new Map(own))
      // As for a producer, the system time is never in the future.
      const behindMs = this.options.running.services.clocks.logical.behindMs?.() ?? 0
      return (name) =>
        name === 'message.timestamp.after.max.ms'
          ? String(effective.get(name) + behindMs)
          : effective.text(name)
    } catch (error) {
      if (!(error instanceof ConfigException)) throw error
      // The controller rejects the config before any record is written.
      return () => undefined
    }
  }

  /** Describes the values that a seed changes in an existing topic. Such a change can delete records. */
  #configChanges(topic: string, seed: TopicSeed | null, reportsDeletions = true): string[] {
    const { running } = this.options
    const { metadata, config } = running.services
    if (!metadata.topicsByName.has(topic)) return []
    const own = metadata.configs(ConfigResourceType.TOPIC, topic)
    const current = config.topicConfig(own)
    const texts = configTexts(seed?.configs)
    const mayDelete = reportsDeletions && hasHadRecords(running, topic)
    const stricter = mayDelete
      ? stricterConfigs(running.services, own, new Map([...own, ...texts]))
      : []
    return [...texts]
      .filter(([name, value]) => current.text(name) !== value)
      .map(([name, value]) => {
        const before = `${current.text(name)}`
        const change = `The seed changed ${name} of the existing topic ${topic} from ${before} to ${value}`
        if (!stricter.includes(name)) return change
        return `${change}, so the broker will delete the records that this value does not retain. To keep them, set it to ${before} again now`
      })
  }

  /** @throws KafkaError if a group has an offset for a partition that will not exist */
  #checkOffsets(seed: Seed, planned: ReadonlyMap<string, ImportTopic>): void {
    const { topicsByName } = this.options.running.services.metadata
    for (const [groupId, group] of Object.entries(seed.groups ?? {})) {
      for (const { topic, partition } of commitsOf(group.offsets, () => [0])) {
        const count = planned.get(topic)?.partitions ?? topicsByName.get(topic)?.partitions.size
        if (partition < (count ?? 0)) continue
        const code = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        const what = `offset of group ${groupId} for ${topic}-${partition}`
        throw new KafkaError(code, `${what}: ${errorName(code)}`)
      }
    }
  }

  /** @returns false if another writer has created one of the topics since the plan */
  async #createTopics(
    absent: Topics,
    planned: ReadonlyMap<string, ImportTopic>,
    retention: SeedRetention,
  ): Promise<boolean> {
    const { running, admin } = this.options
    try {
      await admin.createTopics(
        absent.map(([name, seed]) => ({
          name,
          partitions: seed?.partitions ?? this.#impliedPartitions(planned.get(name)!),
          configs: retention.configsOf(name, seed),
        })),
      )
      for (const [name] of absent) this.#created.add(name)
      return true
    } catch (error) {
      if (!hasCode(error, ErrorCode.TOPIC_ALREADY_EXISTS)) throw error
      await running.waitForMetadata()
      if (absent.some(([name]) => running.services.metadata.topicsByName.has(name))) return false
      throw error
    }
  }

  /** Returns undefined for the default under topic rules, which accept it only if it is requested as such. */
  #impliedPartitions({ partitions }: ImportTopic): number | undefined {
    const config = this.options.running.services.config.current
    const isDefault = partitions === config.get('num.partitions')
    return isDefault && config.own.get('samsa.topic.rules') ? undefined : partitions
  }

  async #share(groupId: string, { configs, offsets = {} }: ShareGroupSeed): Promise<void> {
    const { admin, running } = this.options
    await admin.changeConfigs(ConfigResourceType.GROUP, groupId, configTexts(configs))
    await admin.setShareOffsets(groupId, this.#commits({ offsets }))
    // Members that left without closing their sessions would make the leaders keep the old state.
    for (const { shares } of running.each) shares.evictGroup(groupId)
  }

  #commits(seed: GroupSeed): readonly OffsetToCommit[] {
    const { topicsByName } = this.options.running.services.metadata
    return commitsOf(seed.offsets, (topic) => [
      ...(topicsByName.get(topic)?.partitions.keys() ?? [0]),
    ])
  }
}

async function locatingErrors<T>(change: Promise<T>, locate: (error: Error) => string): Promise<T> {
  try {
    return await change
  } catch (error) {
    if (error instanceof Error) error.message = locate(error)
    throw error
  }
}

/** Tests whether a stored topic config can be the cause of a seed's error. */
function canCause(error: Error, name: string, value: string): boolean {
  // A compacted topic rejects a record without a key.
  if (name === 'cleanup.policy')
    return value.includes('compact') && hasCode(error, ErrorCode.INVALID_RECORD)
  // The minimum lag must not exceed the maximum.
  return name.endsWith('.compaction.lag.ms') && hasCode(error, ErrorCode.INVALID_CONFIG)
}

const withoutKeys = (messages: readonly string[]): Problem[] =>
  messages.map((message) => ({ message }))

function locator(seed: LoadedSeed): Locate {
  const files = Object.values(seed.topics ?? {}).flatMap((topic) => topic?.file ?? [])
  return (problem) => {
    // The place of a record in a data file, such as `groups.csv: line 2`, is not a key of the seed.
    const isInFile = files.some((file) => problem.keyPath?.startsWith(`${file}: `))
    return locateIn(seed, isInFile ? { message: problem.message } : problem)
  }
}

const isTransactional = ({ transaction }: TopicRecordSeed): boolean => transaction !== undefined

const hasSchema = (topic: TopicSeed | null): boolean =>
  (topic?.keySchema ?? topic?.valueSchema) !== undefined

const needsSchema = (topic: TopicSeed | null): boolean =>
  hasSchema(topic) &&
  ((topic?.file ?? topic?.generate) !== undefined || (topic?.records?.length ?? 0) > 0)

const RECORDS_PER_SLICE = 2000

/** Converts the records that a seed lists in its topics. @throws TypeError or RegistryError */
async function listedRecords(
  topics: ResolvedTopics,
  serializer?: SeedSerializer,
): Promise<Map<string, SourceRecord[]>> {
  const budget = new WorkBudget(RECORDS_PER_SLICE)
  const listed = new Map<string, SourceRecord[]>()
  for (const [topic, seed] of topics) {
    const records = needsSchema(seed) ? await serializer!.records(topic, seed) : seed.records
    listed.set(
      topic,
      await budget.map(records ?? [], (each, i) => {
        const at = `topics.${topic}.records[${i}]`
        return { at, topic, record: prepareRecord(at, each) }
      }),
    )
  }
  return listed
}

const without = <T>(
  named: Readonly<Record<string, T>> | undefined,
  existing: ReadonlySet<string>,
): Readonly<Record<string, T>> =>
  Object.fromEntries(Object.entries(named ?? {}).filter(([name]) => !existing.has(name)))
