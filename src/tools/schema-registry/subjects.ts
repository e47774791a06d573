import type { SubjectSchema } from './model.ts'
import { registryError } from './registry-error.ts'
import { LATEST, type SchemaState } from './state/schema-state.ts'
import {
  contextOf,
  GLOBAL_CONTEXT,
  normalizeSubject,
  parseSubject,
  subjectText,
} from './state/subject-name.ts'

/** Selects versions by their deletion state. */
export interface DeletedFilter {
  /** Includes soft-deleted versions. */
  readonly deleted?: boolean
  /** Selects only soft-deleted versions. */
  readonly deletedOnly?: boolean
}

/** A version number from 1, or -1 or `latest`. A string is the unparsed path segment. */
export type VersionName = number | string

const MAX_VERSION = 2 ** 31 - 1
const ALL_CONTEXTS = ':*:'
/** Names that Confluent Schema Registry reserves. */
const RESERVED: readonly string[] = ['__GLOBAL', '__EMPTY']

export const matchesFilter = (
  schema: SubjectSchema,
  { deleted, deletedOnly }: DeletedFilter,
): boolean => (deletedOnly ? schema.deleted : deleted || !schema.deleted)

/**
 * Validates a subject name and resolves its alias.
 *
 * @throws RegistryError INVALID_SUBJECT
 */
export function subjectOf({ settings }: SchemaState, text: string): string {
  const subject = validateSubject(text)
  if (contextOf(subject) === GLOBAL_CONTEXT) throw invalidSubject(text)
  const alias = settings.config(subject)?.alias
  return alias === undefined ? subject : validateSubject(alias)
}

/**
 * Validates and normalizes a subject or context name; '' is the default context.
 *
 * @throws RegistryError INVALID_SUBJECT
 */
export function validateSubject(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it looks for
  if (/[\u0000-\u001f\u007f-\u009f]/.test(text)) throw invalidSubject(text)
  if (RESERVED.includes(parseSubject(text).name)) throw invalidSubject(text)
  return normalizeSubject(text)
}

const invalidSubject = (text: string): Error =>
  registryError('INVALID_SUBJECT', `The specified subject '${text}' is not a valid.`)

/** @returns -1 for the latest @throws RegistryError INVALID_VERSION */
export function versionOf(name: VersionName): number {
  if (name === 'latest') return LATEST
  const version = typeof name === 'string' && /^-?\d{1,10}$/.test(name) ? Number(name) : name
  if (version === LATEST) return LATEST
  if (Number.isInteger(version) && Number(version) >= 1 && Number(version) <= MAX_VERSION) {
    return Number(version)
  }
  const allowed = 'Allowed values are between [1, 2^31-1] and the string "latest"'
  throw registryError(
    'INVALID_VERSION',
    `The specified version '${name}' is not a valid version id. ${allowed}`,
  )
}

/** @throws RegistryError SUBJECT_NOT_FOUND if there are none */
export function versionsOf(
  state: SchemaState,
  subject: string,
  which: DeletedFilter,
): readonly SubjectSchema[] {
  const versions = state.versions(subject).filter((each) => matchesFilter(each, which))
  if (versions.length > 0) return versions
  throw registryError('SUBJECT_NOT_FOUND', `Subject '${subject}' not found.`)
}

/** @throws RegistryError SUBJECT_NOT_FOUND, VERSION_NOT_FOUND, INVALID_VERSION */
export function findVersion(
  state: SchemaState,
  subject: string,
  name: VersionName,
  which: DeletedFilter,
): SubjectSchema {
  const version = versionOf(name)
  const versions = versionsOf(state, subject, which)
  const found =
    version === LATEST ? versions.at(-1) : versions.find((each) => each.version === version)
  if (found !== undefined) return found
  throw registryError('VERSION_NOT_FOUND', `Version ${version} not found.`)
}

/**
 * Returns a predicate for subjects with a prefix.
 *
 * @param prefix `:.context:` selects one context, `:*:` all contexts, '' the default context, and
 *   undefined every subject
 */
export function hasPrefix(prefix: string | undefined): (subject: string) => boolean {
  if (prefix === undefined) return () => true
  if (prefix.startsWith(ALL_CONTEXTS)) {
    const namePrefix = prefix.slice(ALL_CONTEXTS.length)
    return (subject) => parseSubject(subject).name.startsWith(namePrefix)
  }
  const { context, name: namePrefix } = parseSubject(prefix)
  return (subject) => {
    const { context: own, name } = parseSubject(subject)
    return own === context && name.startsWith(namePrefix)
  }
}

/** Returns the same subject name in another context. */
export const inContext = (subject: string, context: string): string =>
  subjectText({ context, name: parseSubject(subject).name })
