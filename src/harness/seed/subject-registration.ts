import type { SchemaRegistry } from '../../schema-registry/registry.js'
import { RegistryError } from '../../schema-registry/registry-error.js'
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
        const { status, errorCode, message } = error
        const summary = `schemas.${subject}.versions[${i}]: ${message}`
        throw new RejectedSchemaError(status, errorCode, summary, { cause: error })
      }
    }
  }
}
