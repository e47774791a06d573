import { checkRuleSet } from './contracts.ts'
import { COMPATIBILITY_LEVELS, type Config, type ConfigUpdate, MODES, type Mode } from './model.ts'
import { registryError } from './registry-error.ts'
import { configRecord, modeRecord } from './state/records.ts'
import { normalizeConfig } from './state/registry-settings.ts'
import type { SchemaState } from './state/schema-state.ts'
import { contextOf, parseSubject } from './state/subject-name.ts'
import type { Decision } from './writer.ts'

/**
 * Returns the subject's own config, or with `isInForce` the effective one.
 *
 * @throws RegistryError if the subject has no config
 */
export function configOf(
  { settings }: SchemaState,
  subject: string,
  isEffective: boolean | undefined,
): Config {
  if (subject === '' || isEffective) return settings.effectiveConfig(subject)
  const config = settings.config(subject)
  if (config !== undefined) return config
  const message = `Subject '${subject}' does not have subject-level compatibility configured`
  throw registryError('SUBJECT_LEVEL_COMPATIBILITY_NOT_CONFIGURED', message)
}

/** Like {@link configOf}, but for the mode. */
export function modeOf(
  { settings }: SchemaState,
  subject: string,
  isEffective: boolean | undefined,
): Mode {
  if (subject === '' || isEffective) return settings.effectiveMode(subject)
  const mode = settings.mode(subject)
  if (mode !== undefined) return mode
  const message = `Subject '${subject}' does not have subject-level mode configured`
  throw registryError('SUBJECT_LEVEL_MODE_NOT_CONFIGURED', message)
}

/** @param subject '' for the default context */
export function decideConfig(
  state: SchemaState,
  subject: string,
  update: ConfigUpdate,
): Decision<ConfigUpdate> {
  const { compatibilityLevel: level } = update
  const changed = {
    ...update,
    ...(level && { compatibilityLevel: levelOf(level) }),
  }
  const merged = Object.entries({ ...state.settings.config(subject), ...changed })
  const config = normalizeConfig(Object.fromEntries(merged))
  checkRuleSet(config.defaultRuleSet)
  checkRuleSet(config.overrideRuleSet)
  return { records: [configRecord(subject, config)], result: () => changed }
}

export function decideConfigDeletion({ settings }: SchemaState, subject: string): Decision<Config> {
  const config = settings.config(subject)
  if (config !== undefined) return { records: [configRecord(subject, null)], result: () => config }
  if (subject !== '') throw notFound(subject)
  return { records: [], result: () => settings.effectiveConfig(subject) }
}

function levelOf(name: string): Config['compatibilityLevel'] {
  const level = COMPATIBILITY_LEVELS.find((each) => each === name.toUpperCase())
  if (level !== undefined) return level
  const valid =
    'none, backward, forward, full, backward_transitive, forward_transitive, and full_transitive'
  const message = `Invalid compatibility level. Valid values are ${valid}`
  throw registryError('INVALID_COMPATIBILITY_LEVEL', message)
}

/** @param subject '' for the default context */
export function decideMode(
  state: SchemaState,
  subject: string,
  name: string,
  isForced: boolean,
): Decision<Mode> {
  const mode = MODES.find((each) => each === name.toUpperCase())
  if (mode === undefined) {
    throw registryError('INVALID_MODE', `Invalid mode. Valid values are ${MODES.join(', ')}`)
  }
  if (mode === 'IMPORT' && !isForced && state.settings.mode(subject) !== mode) {
    const found = subjectsOf(state, subject).find((each) =>
      state.versions(each).some(({ deleted }) => !deleted),
    )
    if (found !== undefined) {
      const message = `Cannot import since found existing subjects, such as ${found}`
      throw registryError('OPERATION_NOT_PERMITTED', message)
    }
  }
  return { records: [modeRecord(subject, mode)], result: () => mode }
}

/** @param isRecursive also deletes the modes of the subjects in a context */
export function decideModeDeletion(
  state: SchemaState,
  subject: string,
  isRecursive: boolean,
): Decision<Mode> {
  const own = state.settings.mode(subject)
  if (own === undefined && subject !== '' && !isRecursive) throw notFound(subject)
  const mode = own ?? state.settings.effectiveMode(subject)
  const { context, name } = parseSubject(subject)
  const others = isRecursive && name === '' ? state.settings.modesIn(context) : []
  const records = [subject, ...others].map((each) => modeRecord(each, null))
  return { records, result: () => mode }
}

/** Returns the subject, or all subjects if it names a context. */
function subjectsOf(state: SchemaState, subject: string): readonly string[] {
  const { context, name } = parseSubject(subject)
  return name === '' ? state.subjects.filter((each) => contextOf(each) === context) : [subject]
}

const notFound = (subject: string): Error =>
  registryError('SUBJECT_NOT_FOUND', `Subject '${subject}' not found.`)
