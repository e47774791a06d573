import { hasCode } from '../../../../client/retry.ts'
import { ErrorCode } from '../../../../protocol/errors.ts'
import type { CopiedSubject } from '../../../record-io/schemas/schema-copy.ts'
import type { Note, SubjectSource } from '../../../record-io/schemas/subject-history.ts'
import { checkRegistryAccess, listSubjects } from '../../../record-io/schemas/topic-subjects.ts'
import { readUsedSubjects } from '../../../record-io/schemas/used-subjects.ts'
import { openSchemaStore } from '../../context/schema-store.ts'
import { loadableSubjects } from '../init/copy-subjects.ts'
import type { CloneCall } from './options.ts'
import type { UsedSchemas } from './used-schemas.ts'

/** The registry of the source. */
export class SourceRegistry {
  /** Undefined without a registry's URL, if `_schemas` has no subjects that this user can read. */
  private readonly source: SubjectSource | undefined
  readonly close: () => Promise<void>

  private constructor(source: SubjectSource | undefined, close: () => Promise<void>) {
    this.source = source
    this.close = close
  }

  /** Sends a first request, so that a wrong address or login fails before any record is copied. */
  static async open(call: CloneCall): Promise<SourceRegistry> {
    const { schemas, formats, isRemote } = await openSchemaStore(call)
    const close = () => formats.close()
    try {
      const hasSubjects = (await listSubjects(schemas, true))?.length !== 0
      return new SourceRegistry(hasSubjects || isRemote ? schemas : undefined, close)
    } catch (error) {
      if (hasCode((error as Error).cause, ErrorCode.TOPIC_AUTHORIZATION_FAILED))
        return new SourceRegistry(undefined, close)
      await close()
      throw error
    }
  }

  /** Call this before the records are copied. @throws Error if the registry denies a subject of the topics */
  async checkAccess(topics: readonly string[]): Promise<void> {
    if (this.source !== undefined) await checkRegistryAccess(this.source, topics)
  }

  /** Reads the subjects of the topics and the schemas of their records. @throws RegistryError */
  async copy(
    topics: readonly string[],
    { uses, isIncomplete }: UsedSchemas,
    note: Note,
  ): Promise<readonly CopiedSubject[]> {
    if (this.source === undefined) {
      const first = uses.find(({ part }) => part === 'value')
      if (first !== undefined) {
        note(
          `warning: the values seem to use schema ${first.schema}, but the clone has no schemas. To include them, repeat it with --schema-registry URL`,
        )
      }
      return []
    }
    if (isIncomplete)
      note('the values seem to use too many schemas to look up, so the clone can lack some of them')
    return loadableSubjects(await readUsedSubjects(this.source, topics, uses, note), note)
  }
}
