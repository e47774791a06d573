import { type Problem, problemAt } from '../../../util/key-path.ts'
import type { SchemaReference } from '../../schema-registry/model.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { REGISTRY_ERRORS, RegistryError } from '../../schema-registry/registry-error.ts'
import { registerReviewed } from '../../schema-registry/review.ts'
import type { AppliedSubjects } from './applied-subjects.ts'
import {
  LATEST_VERSION,
  type SchemaSeed,
  type SubjectSeed,
  type SubjectSeeds,
  schemaContent,
} from './schema-seed.ts'
import { registerSubjects } from './subject-registration.ts'

/**
 * The registered version of each subject's last schema in a seed. It is not the latest one after an edit was
 * reverted, or after a client has registered another schema.
 */
export type SeedVersions = ReadonlyMap<string, number>

/** Applies a startup seed's subjects to a registry that already has some of them. */
export class SubjectUpdates {
  /** Describes each change, and each schema that was not registered. */
  readonly warnings: Problem[] = []
  readonly versions = new Map<string, number>()
  private readonly registry: SchemaRegistry
  private readonly existing: ReadonlySet<string>
  private readonly applied: AppliedSubjects

  /** @param existing the subjects that the registry had before this start */
  constructor(registry: SchemaRegistry, existing: ReadonlySet<string>, applied: AppliedSubjects) {
    this.registry = registry
    this.existing = existing
    this.applied = applied
  }

  /**
   * @param needsVersions whether to look up {@link versions} even if no subject has changed
   * @throws RegistryError if a new subject is rejected
   */
  async apply(subjects: SubjectSeeds, needsVersions: boolean): Promise<void> {
    // A lookup parses the schema, so it waits until a change or a record needs its result.
    const pending: [string, SubjectSeed][] = []
    for (const [name, seed] of Object.entries(subjects)) {
      if (this.#isUnchanged(name, seed)) {
        this.applied.add(name, seed)
      } else {
        await lookUpVersions(this.registry, pending.splice(0), this.versions)
        await this.#update(name, seed)
      }
      pending.push([name, seed])
    }
    if (needsVersions) await lookUpVersions(this.registry, pending, this.versions)
  }

  #isUnchanged(name: string, seed: SubjectSeed): boolean {
    const { isKnown, hasNewSchemas, hasNewCompatibility } = this.applied.editsOf(name, seed)
    return this.existing.has(name) && isKnown && !hasNewSchemas && !hasNewCompatibility
  }

  async #update(name: string, given: SubjectSeed): Promise<void> {
    const seed = withSeedVersions(given, this.versions)
    const { isKnown, hasNewSchemas, hasNewCompatibility } = this.applied.editsOf(name, given)
    if (!this.existing.has(name)) {
      await registerSubjects(this.registry, { [name]: seed })
    } else if (!isKnown) {
      await this.#reportDifference(name, seed)
    } else {
      try {
        if (hasNewCompatibility) await this.#setCompatibility(name, seed)
        if (hasNewSchemas) await this.#register(name, seed)
      } catch (error) {
        if (!isRejection(error)) throw error
        // The edit stays unrecorded, so the next start tries it again.
        this.#warn(name, describeRejection(name, error))
        return
      }
    }
    this.applied.add(name, given)
  }

  /** Leaves the subject unchanged, because its own schema may be the newer one. */
  async #reportDifference(name: string, { versions = [] }: SubjectSeed): Promise<void> {
    if ((await editedVersions(this.registry, name, versions)).length === 0) return
    this.#warn(
      name,
      'the subject already exists without this schema, and is left unchanged. To add the schema, use samsa schemas register, or edit it and restart',
    )
  }

  async #setCompatibility(name: string, { compatibility }: SubjectSeed): Promise<void> {
    const { compatibilityLevel } = await this.registry.config(name, { defaultToGlobal: true })
    if (compatibility === undefined || compatibility === compatibilityLevel) return
    await this.registry.updateConfig(name, { compatibilityLevel: compatibility })
    this.#warn(
      name,
      `the seed changed the compatibility from ${compatibilityLevel} to ${compatibility}`,
    )
  }

  async #register(name: string, { versions = [] }: SubjectSeed): Promise<void> {
    for (const edited of await editedVersions(this.registry, name, versions)) {
      const store = { schemas: this.registry, formats: this.registry.formats }
      const { version } = await registerReviewed(store, name, schemaContent(edited))
      this.#warn(name, `registered the changed schema as version ${version}`)
    }
  }

  #warn(name: string, message: string): void {
    this.warnings.push(problemAt(`schemas.${name}`, message))
  }
}

/** Adds the registered version of each subject's last schema to `versions`. */
export async function lookUpVersions(
  registry: SchemaRegistry,
  subjects: readonly [string, SubjectSeed][],
  versions: Map<string, number>,
): Promise<void> {
  for (const [name, seed] of subjects) {
    const version = await registeredVersion(registry, name, withSeedVersions(seed, versions))
    if (version !== undefined) versions.set(name, version)
  }
}

function describeRejection(subject: string, error: RegistryError): string {
  const remedy =
    error.errorCode === REGISTRY_ERRORS.INCOMPATIBLE_SCHEMA[1]
      ? `Make it compatible, or add "compatibility: NONE" to the subject ${subject} in the seed's schemas, and to the subjects that import it`
      : 'Correct the problem'
  return `the changed schema was not registered. ${remedy}, and restart. ${error.message}`
}

/**
 * Returns the versions after the last one that the subject has, or else only the newest. An older version
 * must not become the latest, and a deleted one must not return.
 */
async function editedVersions(
  registry: SchemaRegistry,
  subject: string,
  versions: readonly SchemaSeed[],
): Promise<readonly SchemaSeed[]> {
  for (let i = versions.length - 1; i >= 0; i--) {
    try {
      await registry.lookUp(subject, schemaContent(versions[i]!), { deleted: true })
      return versions.slice(i + 1)
    } catch (error) {
      if (!isRejection(error)) throw error
    }
  }
  return versions.slice(-1)
}

/** Returns the version of a subject's last schema, or undefined if it is not registered. */
async function registeredVersion(
  registry: SchemaRegistry,
  subject: string,
  { versions = [] }: SubjectSeed,
): Promise<number | undefined> {
  if (versions.length === 0) return undefined
  try {
    return (await registry.lookUp(subject, schemaContent(versions.at(-1)!))).version
  } catch (error) {
    if (!isRejection(error)) throw error
    return undefined
  }
}

/** Replaces references to a subject's latest version with references to the seed's own. */
function withSeedVersions(subject: SubjectSeed, own: SeedVersions): SubjectSeed {
  const pin = (reference: SchemaReference): SchemaReference => {
    if (reference.version !== LATEST_VERSION) return reference
    return { ...reference, version: own.get(reference.subject) ?? LATEST_VERSION }
  }
  const versions = (subject.versions ?? []).map((each) => ({
    ...each,
    references: (each.references ?? []).map(pin),
  }))
  return { ...subject, versions }
}

const isRejection = (error: unknown): error is RegistryError =>
  error instanceof RegistryError && error.status < 500
