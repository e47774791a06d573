/** The type of a response field: any value, an entity, or a list of entities. */
type Field = true | Entity | readonly [Entity]
interface Entity {
  readonly [name: string]: Field
}

// The fields that the classes of Confluent's Java client declare (`client/rest/entities` of 8.5).

const reference: Entity = { name: true, subject: true, version: true }
const metadata: Entity = { tags: true, properties: true, sensitive: true }
const rule: Entity = {
  name: true,
  doc: true,
  kind: true,
  mode: true,
  type: true,
  tags: true,
  params: true,
  expr: true,
  onSuccess: true,
  onFailure: true,
  disabled: true,
}
const ruleSet: Entity = {
  migrationRules: [rule],
  domainRules: [rule],
  encodingRules: [rule],
  enableAt: true,
}
const content: Entity = {
  version: true,
  guid: true,
  schemaType: true,
  schema: true,
  ts: true,
  deleted: true,
  references: [reference],
  metadata,
  ruleSet,
}
const schema: Entity = { ...content, subject: true, id: true, schemaTags: true }
const schemaString: Entity = { ...content, subject: true, maxId: true, schemaTags: true }
const registered: Entity = { ...content, id: true }
const settings: Entity = {
  alias: true,
  aliasForDeks: true,
  normalize: true,
  validateFields: true,
  validateNewSchemas: true,
  validateRules: true,
  compatibilityPolicy: true,
  compatibilityGroup: true,
  defaultMetadata: metadata,
  overrideMetadata: metadata,
  defaultRuleSet: ruleSet,
  overrideRuleSet: ruleSet,
}
const config: Entity = { ...settings, compatibilityLevel: true }
const configUpdate: Entity = { ...settings, compatibility: true }
const mode: Entity = { mode: true }
const verdict: Entity = { is_compatible: true, messages: true }
const failure: Entity = { error_code: true, message: true }

/** The response type of each route; undefined if the response contains no entity. */
const RESPONSES: readonly (readonly [RegExp, Field | undefined])[] = [
  [/^GET \/$/, {}],
  [/^GET \/v1\/metadata\/id$/, { id: true, scope: true }],
  [/^GET \/v1\/metadata\/version$/, { version: true, commitId: true }],
  [/^GET \/schemas$/, [schema]],
  [/^GET \/schemas\/(ids|guids)\/[^/]+$/, schemaString],
  [/^GET \/schemas\/ids\/[^/]+\/versions$/, [{ subject: true, version: true }]],
  [/^GET \/schemas\/guids\/[^/]+\/ids$/, [{ context: true, id: true }]],
  [/^GET \/schemas\/(types|ids\/[^/]+\/(subjects|schema))$/, undefined],
  [/^GET \/(contexts|subjects)$/, undefined],
  [/^DELETE \/(contexts|subjects)\//, undefined],
  [/^POST \/subjects\/[^/]+$/, schema],
  [/^POST \/subjects\/[^/]+\/versions$/, registered],
  [/^GET \/subjects\/[^/]+\/(metadata|versions\/[^/]+)$/, schema],
  [/^GET \/subjects\/[^/]+\/versions(\/[^/]+\/(schema|referencedby))?$/, undefined],
  [/^POST \/compatibility\//, verdict],
  [/^PUT \/config/, configUpdate],
  [/^(GET|DELETE) \/config/, config],
  [/^(GET|PUT|DELETE) \/mode/, mode],
]

/** Returns the paths of the response fields that the Java client does not declare. */
export function undeclaredFields(
  method: string,
  path: string,
  status: number,
  response: unknown,
): readonly string[] {
  if (status >= 400) return unknownIn(failure, response, '')
  const bare = path.replace(/\?.*/, '').replace(/^\/contexts\/[^/]+(?=\/)/, '')
  const route = `${method} ${bare.replace(/(?<=.)\/$/, '')}`
  const known = RESPONSES.find(([pattern]) => pattern.test(route))
  if (known === undefined) throw new Error(`${route} is missing from RESPONSES`)
  return known[1] === undefined ? [] : unknownIn(known[1], response, '')
}

function unknownIn(field: Field, value: unknown, at: string): readonly string[] {
  if (field === true || typeof value !== 'object' || value === null) return []
  if (Array.isArray(field)) {
    return (value as readonly unknown[]).flatMap((each) => unknownIn(field[0]!, each, at))
  }
  return Object.entries(value).flatMap(([name, each]) => {
    const declared = (field as Entity)[name]
    return declared === undefined ? [`${at}/${name}`] : unknownIn(declared, each, `${at}/${name}`)
  })
}
