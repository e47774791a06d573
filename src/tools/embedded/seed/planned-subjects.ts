import type { SchemaSource } from '../../schema-registry/format.ts'
import type { SchemaContent } from '../../schema-registry/model.ts'
import { fetchSource } from '../../schema-registry/references.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { RegistryError, unlessAbsent } from '../../schema-registry/registry-error.ts'
import { LATEST_VERSION, type SubjectSeeds, schemaContent } from './schema-seed.ts'

/** The registry as it will be after a seed has registered its subjects. */
export class PlannedSubjects {
  private readonly registry: SchemaRegistry
  private readonly subjects: SubjectSeeds

  constructor(registry: SchemaRegistry, subjects: SubjectSeeds) {
    this.registry = registry
    this.subjects = subjects
  }

  /** Returns the versions that the seed will add to a subject. */
  async newVersions(subject: string): Promise<SchemaContent[]> {
    const { versions = [] } = Object.hasOwn(this.subjects, subject) ? this.subjects[subject]! : {}
    const added: SchemaContent[] = []
    for (const content of versions.map(schemaContent)) {
      const isRegistered = await this.registry.lookUp(subject, content).then(
        () => true,
        (error: unknown) => (error instanceof RegistryError ? false : Promise.reject(error)),
      )
      if (!isRegistered) added.push(content)
    }
    return added
  }

  /** @throws RegistryError if a reference will not exist */
  source(referrer: string, content: SchemaContent): Promise<SchemaSource> {
    const { registry } = this
    return fetchSource(referrer, content, async ({ subject, version }) => {
      const last = (await unlessAbsent(registry.versions(subject, { deleted: true })))?.at(-1) ?? 0
      const added = await this.newVersions(subject)
      const planned = version === LATEST_VERSION ? added.at(-1) : added[version - last - 1]
      return planned ?? registry.version(subject, version)
    })
  }
}
