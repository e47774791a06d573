import { configTexts } from '../../admin/config-texts.ts'
import { ROW_OPTIONS } from '../../record-io/read/row-options.ts'
import { jsonDigest, schemasDigest } from './digests.ts'
import type { LoadedSeed } from './loaded-seed.ts'
import type { SubjectSeed } from './schema-seed.ts'
import type { TopicSeed } from './seed.ts'
import { fileOf, subjectOf } from './seed-bindings.ts'

export interface DeclaredTopic {
  readonly partitions: number | undefined
  readonly configs: ReadonlyMap<string, string>
  /** The digest of its records; undefined if it has none. */
  readonly digest: string | undefined
  /** The last seed that names it. */
  readonly lastSeed: LoadedSeed
}

export interface DeclaredSubject extends SubjectSeed {
  /** The digest of its schemas, which includes that of their references. */
  readonly digest: string
}

/** The combined content of a start's seeds, with digests in place of records and offsets. */
export class DeclaredState {
  readonly topics = new Map<string, DeclaredTopic>()
  readonly subjects = new Map<string, DeclaredSubject>()
  readonly groups = new Map<string, string>()
  /** The topics in which each group has offsets. */
  readonly groupTopics = new Map<string, readonly string[]>()

  constructor(seeds: readonly LoadedSeed[]) {
    for (const seed of seeds) {
      for (const [name, subject] of Object.entries(seed.schemas ?? {}))
        this.#addSubject(name, subject)
      for (const [name, topic] of Object.entries(seed.topics ?? {}))
        this.#addTopic(name, topic ?? {}, seed)
      for (const [id, group] of Object.entries({ ...seed.groups, ...seed.shareGroups })) {
        this.groups.set(id, jsonDigest([this.groups.get(id), group]))
        this.groupTopics.set(id, Object.keys(group?.offsets ?? {}))
      }
    }
  }

  #addTopic(name: string, topic: TopicSeed, seed: LoadedSeed): void {
    const earlier = this.topics.get(name)
    const { records = [], keySchema, valueSchema } = topic
    const file = seed.fileDigests?.get(name)?.()
    let digest = earlier?.digest
    if (file !== undefined || records.length > 0) {
      // The order of a record's fields has no meaning, unlike the order inside its value.
      const fields = records.map((record) =>
        Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1)),
      )
      const layout = ROW_OPTIONS.flatMap((option) =>
        option in topic ? [option, topic[option]] : [],
      )
      // The same text gives other records with an edited schema.
      const schemas = [keySchema, valueSchema].map((each) => [
        // A moved project has the same records.
        fileOf(each) === undefined ? each : { ...(each as object), path: undefined },
        this.subjects.get(subjectOf(each) ?? '')?.digest,
      ])
      digest = jsonDigest([digest, fields, file, layout, schemas])
    }
    this.topics.set(name, {
      partitions: topic.partitions ?? earlier?.partitions,
      configs: new Map([...(earlier?.configs ?? []), ...configTexts(topic.configs)]),
      digest,
      lastSeed: seed,
    })
  }

  #addSubject(name: string, subject: SubjectSeed): void {
    const merged = { ...this.subjects.get(name), ...subject }
    const digest = schemasDigest(merged, (imported) => this.subjects.get(imported)?.digest)
    this.subjects.set(name, { ...merged, digest })
  }
}
