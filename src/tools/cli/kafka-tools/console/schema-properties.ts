/** The properties that Confluent's console producers and consumers share. */
import type { RemoteSchemas } from '../../../schema-registry/remote-schemas.ts'
import { remoteRegistry, URL_PROPERTY } from '../../context/registry-address.ts'
import { unsupportedLogin } from '../../context/registry-login.ts'
import { ToolError } from '../options.ts'

/** Unsupported properties that affect data or security, each with the values that samsa's behaviour matches. */
const UNSUPPORTED: readonly (readonly [name: RegExp, accepted?: RegExp])[] = [
  [/^(key|value)\.schema\.id\.serializer$/, /\.PrefixSchemaIdSerializer$/],
  [/^(key|value)\.schema\.id\.deserializer$/, /\.DualSchemaIdDeserializer$/],
  [/^context\.name\.strategy$/, /\.NullContextNameStrategy$/],
  [/^use\.schema\.id$/, /^-1$/],
  [/^use\.(schema\.guid|latest\.with\.metadata)$/],
  [/^((key|value)\.rule\.set|rule\.(executors|actions).*)$/],
  [/^(avro\.remove\.java\.properties|propagate\.schema\.tags)$/, /^false$/i],
  [/^(proxy|request\.header)\./],
]
/** The properties that `remoteRegistry` reads. */
const CONNECTION = /^(schema\.registry\.)?(basic|bearer)\.auth\.|^schema\.registry\.(url$|ssl\.)/
/** Properties that have no effect on Confluent's consumers either. */
const FOR_SERIALIZERS = /\.serializer$|^use\.schema\.|\.rule\.set$|^avro\.remove\.|^propagate\./

/** Reader or formatter properties. Each is removed when it is used. */
export type Properties = Map<string, string>

export function take(properties: Properties, ...names: string[]): string | undefined {
  const value = names.map((name) => properties.get(name)).find((each) => each !== undefined)
  for (const name of names) properties.delete(name)
  return value
}

export const isTrue = (text: string | undefined): boolean => text?.trim().toLowerCase() === 'true'

export function registryOf(properties: Properties, role: 'producer' | 'consumer'): RemoteSchemas {
  if (!properties.get(URL_PROPERTY)) properties.set(URL_PROPERTY, 'http://localhost:8081')
  const registry = remoteRegistry(properties, undefined)!
  const refusal = unsupportedLogin(properties)
  if (refusal !== undefined) throw new ToolError(`The property ${refusal}`)
  take(properties, ...properties.keys().filter((name) => CONNECTION.test(name)))
  rejectUnsupported(properties, role === 'consumer')
  return registry
}

/** @throws ToolError that omits the value, which may be secret */
function rejectUnsupported(properties: Properties, isConsumer: boolean): void {
  for (const [name, value] of properties) {
    const short = name.replace(/^schema\.registry\./, '')
    const refusal = `The property ${name} is not supported by samsa`
    if (value.trim() === '' || (isConsumer && FOR_SERIALIZERS.test(name))) continue
    const rule = UNSUPPORTED.find(([pattern]) => pattern.test(short))
    if (rule === undefined) continue
    if (!rule[1]?.test(value.trim())) throw new ToolError(refusal)
    properties.delete(name)
  }
}
