import { registerWithId } from '../../record-io/schemas/schema-copy.js'
import type { SchemaRegistry } from '../../schema-registry/registry.js'
import { RegistryError } from '../../schema-registry/registry-error.js'
import { problemAt } from '../../util/key-path.js'
import { type SubjectSeeds, schemaContent } from './schema-seed.js'

/** The registry has rejected a seed's schema. The message names its subject and version. */
export class RejectedSchemaError extends RegistryError {}

/** @throws RejectedSchemaError */
export async function registerSubjects(
  registry: SchemaRegistry,
  subjects: SubjectSeeds,
): Promise<void> {
  for (const [subject, { compatibility, versions = [] }] of Object.entries(subjects)) {
    if (compatibility !== undefined) {
      await registry.updateConfig(subject, { compatibilityLevel: compatibility })
    }
    for (const [i, version] of versions.entries()) {
      try {
        const content = schemaContent(version)
        if (version.id === undefined) await registry.register(subject, content)
        else await registerWithId(registry, subject, { ...version, ...content, id: version.id })
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        const { message, keyPath } = problemAt(`schemas.${subject}.versions[${i}]`, error.message)
        const rejection = new RejectedSchemaError(error.status, error.errorCode, message, {
          cause: error,
        })
        throw Object.assign(rejection, { keyPath })
      }
    }
  }
}
