/** Kafka's config types (`org.apache.kafka.common.config.ConfigDef.Type`). */
export type ConfigType =
  'BOOLEAN' | 'STRING' | 'INT' | 'SHORT' | 'LONG' | 'DOUBLE' | 'LIST' | 'CLASS' | 'PASSWORD'

export type Importance = 'HIGH' | 'MEDIUM' | 'LOW'

/** A parsed value. A LONG is exact here; {@link Config} returns it as a clamped number. */
export type ParsedValue = boolean | number | bigint | string | readonly string[] | null

/** A value as returned by {@link Config}. */
export type ConfigValue = boolean | number | string | readonly string[] | null

/** Throws a `ConfigException` if the parsed value is invalid. */
export interface Validator {
  (name: string, value: ParsedValue): void
  /** Whether duplicate list entries are removed before validation. */
  readonly dropsDuplicates?: boolean
}

/** The widest scope of a dynamic update. */
export type UpdateMode = 'cluster-wide' | 'per-broker' | 'per-listener'

export interface ConfigDetails {
  /** A broker setting may omit this if a topic or group setting inherits from it. */
  readonly description?: string
  readonly validator?: Validator
  /** The broker setting that provides the default of this topic or group setting. */
  readonly inherits?: string
  /** How this broker setting can be updated while the broker runs (default: it is read-only). */
  readonly update?: UpdateMode
  /** Whether DescribeConfigs omits the setting unless it is set. */
  readonly internal?: boolean
  /** Whether the setting has no effect in samsa, which logs a warning if it is set. */
  readonly ignored?: boolean
  /** Whether a dynamic update has no effect in a running broker, which logs a warning. */
  readonly ignoresUpdates?: boolean
}

/** The definition of one setting. `V` is the type of its value. */
export interface ConfigKey<V extends ConfigValue = ConfigValue> extends ConfigDetails {
  readonly type: ConfigType
  /** null is a valid default; undefined means that the setting is required. */
  readonly defaultValue: ParsedValue | undefined
  readonly importance: Importance
  /** Exists only for type inference. */
  readonly valueType?: V
}

/** Setting definitions by name. */
export type ConfigTable = Readonly<Record<string, ConfigKey>>

/** The value type of setting `K` in table `T`. */
export type ValueOf<T extends ConfigTable, K extends keyof T> =
  T[K] extends ConfigKey<infer V> ? V : never

/** Used in place of a default to mark a setting as required. */
export const REQUIRED = undefined

/** Java's `Long.MAX_VALUE`, which Kafka's LONG configs use for "never". */
export const LONG_MAX = 2n ** 63n - 1n
/** Java's `Integer.MAX_VALUE`. */
export const INT_MAX = 2 ** 31 - 1

/**
 * A definition whose value type is `V`, or `V | null` if the default `D` is null. A default of undefined is
 * {@link REQUIRED}.
 */
type TypedKey<D, V extends ConfigValue> = null extends D ? ConfigKey<V | null> : ConfigKey<V>

function definer<V extends ConfigValue, P extends ParsedValue>(type: ConfigType) {
  return <const D extends P | null | undefined>(
    defaultValue: D,
    importance: Importance,
    details: ConfigDetails,
  ): TypedKey<D, V> => {
    const key: ConfigKey = { type, defaultValue, importance, ...details }
    return key as TypedKey<D, V>
  }
}

export const bool = definer<boolean, boolean>('BOOLEAN')
export const string = definer<string, string>('STRING')
export const int = definer<number, number>('INT')
export const short = definer<number, number>('SHORT')
export const long = definer<number, number | bigint>('LONG')
export const double = definer<number, number>('DOUBLE')
export const list = definer<readonly string[], readonly string[]>('LIST')
/** A Java class name. Classes cannot be loaded, so the name is not validated. */
export const className = definer<string, string>('CLASS')
export const password = definer<string, string>('PASSWORD')
