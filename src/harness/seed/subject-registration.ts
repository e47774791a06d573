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
        await registry.register(subject, schemaContent(version))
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
