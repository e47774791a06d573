/** The HTTP status and error code of each Confluent Schema Registry error. */
export const REGISTRY_ERRORS = {
  INCOMPATIBLE_SCHEMA: [409, 409],
  SUBJECT_NOT_FOUND: [404, 40401],
  VERSION_NOT_FOUND: [404, 40402],
  SCHEMA_NOT_FOUND: [404, 40403],
  SUBJECT_SOFT_DELETED: [404, 40404],
  SUBJECT_NOT_SOFT_DELETED: [404, 40405],
  SCHEMA_VERSION_SOFT_DELETED: [404, 40406],
  SCHEMA_VERSION_NOT_SOFT_DELETED: [404, 40407],
  SUBJECT_LEVEL_COMPATIBILITY_NOT_CONFIGURED: [404, 40408],
  SUBJECT_LEVEL_MODE_NOT_CONFIGURED: [404, 40409],
  INVALID_SCHEMA: [422, 42201],
  INVALID_VERSION: [422, 42202],
  INVALID_COMPATIBILITY_LEVEL: [422, 42203],
  INVALID_MODE: [422, 42204],
  OPERATION_NOT_PERMITTED: [422, 42205],
  REFERENCE_EXISTS: [422, 42206],
  ID_DOES_NOT_MATCH: [422, 42207],
  INVALID_SUBJECT: [422, 42208],
  SCHEMA_TOO_LARGE: [422, 42209],
  INVALID_RULE_SET: [422, 42210],
  CONTEXT_NOT_EMPTY: [422, 42211],
  STORE_ERROR: [500, 50001],
  OPERATION_TIMEOUT: [500, 50002],
  REQUEST_FORWARDING_FAILED: [500, 50003],
  UNKNOWN_LEADER: [500, 50004],
} as const

export type RegistryErrorName = keyof typeof REGISTRY_ERRORS

/** A registry error in the form that clients receive. */
export class RegistryError extends Error {
  readonly status: number
  readonly errorCode: number

  /**
   * @param status the HTTP status
   * @param errorCode the `error_code` of the response, such as 40401
   */
  constructor(status: number, errorCode: number, message: string, options?: ErrorOptions) {
    super(message, options)
    this.status = status
    this.errorCode = errorCode
    this.name = 'RegistryError'
  }
}

export function registryError(
  name: RegistryErrorName,
  message: string,
  cause?: unknown,
): RegistryError {
  const [status, errorCode] = REGISTRY_ERRORS[name]
  return new RegistryError(status, errorCode, message, { cause })
}

/** Returns undefined if the subject, version or schema does not exist. */
export async function unlessAbsent<T>(lookup: Promise<T>): Promise<T | undefined> {
  try {
    return await lookup
  } catch (error) {
    if (error instanceof RegistryError && error.status === 404) return undefined
    throw error
  }
}

/** Tests whether the user lacks a permission. A failed login has the status 401. */
export const isDenied = (error: unknown): boolean =>
  error instanceof RegistryError && error.status === 403

/** Tests whether the registry refused one request, rather than the connection or the login. */
export const isRejection = (error: unknown): error is RegistryError =>
  error instanceof RegistryError && [403, 404, 409, 422].includes(error.status)

/** Like {@link unlessAbsent}, but returns undefined also if the user lacks the permission. */
export async function ifReadable<T>(lookup: Promise<T>): Promise<T | undefined> {
  try {
    return await unlessAbsent(lookup)
  } catch (error) {
    if (isDenied(error)) return undefined
    throw error
  }
}

/** Clients and their tests recognize this error by its first two words. */
export const invalidSchema = (reason: string): RegistryError =>
  registryError('INVALID_SCHEMA', `Invalid schema: ${reason}`)

interface VersionName {
  readonly subject: string
  readonly version: number
}

/** A deletion that a reference prevents. Its message is Confluent's. */
export class ReferencedSchemaError extends RegistryError {
  /** The cause and the remedy, for a user. */
  readonly explanation: string

  constructor({ subject, version }: VersionName, referrer: VersionName) {
    const [status, errorCode] = REGISTRY_ERRORS.REFERENCE_EXISTS
    const key = `{magic=1,keytype=SCHEMA,subject=${subject},version=${version}}`
    super(status, errorCode, `One or more references exist to the schema ${key}.`)
    this.explanation = `Version ${referrer.version} of ${referrer.subject} references version ${version} of ${subject}. Delete that referencing version first.`
  }
}
