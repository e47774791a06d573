import { hasCode } from '../../../../client/retry.ts'
import { ErrorCode } from '../../../../protocol/errors.ts'
import { listed } from '../../../../util/format.ts'
import { mapInBatches } from '../../../../util/map-in-batches.ts'
import type { CopiedSubject } from '../../../record-io/schemas/schema-copy.ts'
import { type SubjectSource, subjectsWith } from '../../../record-io/schemas/subject-history.ts'
import { openSchemaStore } from '../../context/schema-store.ts'
import { copySubjects, subjectsOfTopics } from '../init/copy-subjects.ts'
import type { CloneCall } from './options.ts'
import type { UsedSchemas } from './used-schemas.ts'

/** The registry of the source. */
export class SourceRegistry {
  /** Undefined if the registry has no subjects that this user can read. */
  private readonly source: SubjectSource | undefined
  readonly close: () => Promise<void>

  private constructor(source: SubjectSource | undefined, close: () => Promise<void>) {
    this.source = source
    this.close = close
  }

  /** Sends a first request, so that a wrong address fails before any record is copied. */
  static async open(call: CloneCall): Promise<SourceRegistry> {
    const { schemas, formats } = await openSchemaStore(call)
    const close = () => formats.close()
    try {
      const isEmpty = (await schemas.subjects({ deleted: true })).length === 0
      return new SourceRegistry(isEmpty ? undefined : schemas, close)
    } catch (error) {
      if (hasCode((error as Error).cause, ErrorCode.TOPIC_AUTHORIZATION_FAILED))
        return new SourceRegistry(undefined, close)
      await close()
      throw error
    }
  }

  get hasSubjects(): boolean {
    return this.source !== undefined
  }

  /** Reads the subjects of the topics and of their records. @throws RegistryError */
  async copy(
    topics: readonly string[],
    used: UsedSchemas,
    note: (message: string) => void,
  ): Promise<readonly CopiedSubject[]> {
    const { source } = this
    if (source === undefined) {
      if (used.value.size > 0) {
        note(
          `warning: the values seem to use schema ${[...used.value][0]}, but the clone has no schemas. To include them, repeat it with --schema-registry URL`,
        )
      }
      return []
    }
    const { selected } = await subjectsOfTopics(source, topics, note)
    const missing: string[] = []
    const others = await mapInBatches([...new Set([...used.key, ...used.value])], async (id) => {
      const subjects = await subjectsWith(source, id)
      if (subjects.length === 0 && used.value.has(id)) missing.push(`${id}`)
      // The schema of a key, such as "string", can be in the subjects of every topic.
      return subjects.some((name) => selected.includes(name)) ? [] : subjects.slice(0, 1)
    })
    if (missing.length > 0)
      note(`the values seem to use schemas that the source's registry lacks: ${listed(missing)}`)
    return copySubjects(source, [...selected, ...others.flat()], note)
  }
}
