import type { Config, ConfigUpdate, Mode } from '../model.ts'
import { normalizeMetadata, normalizeRuleSet } from './content.ts'
import { contextOf, contextText, GLOBAL_CONTEXT } from './subject-name.ts'

const GLOBAL = contextText(GLOBAL_CONTEXT)
const DEFAULT_CONFIG = { compatibilityLevel: 'BACKWARD' } as const satisfies Config

/**
 * Configs and modes, keyed by subject, by `:.context:` for a context, or by '' for the default
 * context.
 */
export class RegistrySettings {
  readonly #configs = new Map<string, Config>()
  readonly #modes = new Map<string, Mode>()

  config(subject: string): Config | undefined {
    return this.#configs.get(subject)
  }

  mode(subject: string): Mode | undefined {
    return this.#modes.get(subject)
  }

  /**
   * Returns the effective config. Precedence per setting: subject, context, global, built-in default.
   */
  effectiveConfig(subject: string): Config & Pick<Required<Config>, 'compatibilityLevel'> {
    const { alias: _, ...ofContext } = this.config(contextText(contextOf(subject))) ?? {}
    return { ...DEFAULT_CONFIG, ...this.config(GLOBAL), ...ofContext, ...this.config(subject) }
  }

  effectiveMode(subject: string): Mode {
    const wider = this.mode(contextText(contextOf(subject))) ?? this.mode(GLOBAL) ?? 'READWRITE'
    return wider === 'READONLY_OVERRIDE' ? wider : (this.mode(subject) ?? wider)
  }

  /** Returns the subjects of a context that have their own mode. */
  modesIn(context: string): readonly string[] {
    const own = contextText(context)
    return [...this.#modes.keys()].filter((key) => key !== own && contextOf(key) === context)
  }

  /** @throws Error if the value is malformed */
  replay(kind: 'CONFIG' | 'MODE', subject: string, value: Buffer | null): void {
    const settings: Map<string, unknown> = kind === 'CONFIG' ? this.#configs : this.#modes
    if (value === null || value.length === 0) {
      settings.delete(subject)
      return
    }
    const read = JSON.parse(value.toString())
    settings.set(subject, kind === 'CONFIG' ? normalizeConfig(read) : read.mode)
  }
}

/** Normalizes a config and removes null settings. */
export function normalizeConfig(read: ConfigUpdate): Config {
  const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet } = read
  return {
    ...withoutNulls(read),
    ...(defaultMetadata && { defaultMetadata: normalizeMetadata(defaultMetadata)! }),
    ...(overrideMetadata && { overrideMetadata: normalizeMetadata(overrideMetadata)! }),
    ...(defaultRuleSet && { defaultRuleSet: normalizeRuleSet(defaultRuleSet)! }),
    ...(overrideRuleSet && { overrideRuleSet: normalizeRuleSet(overrideRuleSet)! }),
  }
}

const withoutNulls = (object: object): object =>
  Object.fromEntries(Object.entries(object).filter(([, value]) => value != null))
