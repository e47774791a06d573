import type { Api } from '../../../src/protocol/apis.ts'
import { requestHeaderVersion, responseHeaderVersion } from '../../../src/protocol/codec/headers.ts'
import type { Versions } from '../../../src/protocol/codec/index.ts'
import { frameSections } from '../../../src/tools/capture/decode/frames.ts'
import type { RequestVersion } from '../../../src/tools/capture/decode/guess.ts'
import { sectionLines } from '../../../src/tools/cli/commands/traffic/decode/lines.ts'
import {
  apiExample,
  apiReference,
  type Example,
  errorReference,
  ruleTitlesOf,
} from '../../../src/tools/protocol-reference/index.ts'
import { fieldTable } from './fields.ts'
import { errorLink, fileOf, prose, table } from './markdown.ts'
import { ruleLink } from './rule-page.ts'
import { SHARE_CONSUMER_APIS } from './share-consumer-page.ts'
import { errorRows } from './transaction-errors.ts'

export const isEmpty = ({ min, max }: Versions): boolean => max < min

export const rangeOf = ({ min, max }: Versions): string =>
  min === max ? `${min}` : `${min}-${max}`

export async function apiPage(api: Api): Promise<string> {
  const page = fileOf(api.name)
  const { request, response } = api
  const reference = await apiReference(api.name)
  const errors = await errorReference()
  const example = (await apiExample(api.name))!
  const all = { min: firstVersion(api), max: request.versions.max }
  const versions = Object.entries(reference.versions).map(([version, text]) => [
    version,
    prose(text, page),
  ])
  const usual = reference.errors.map((name) => [errorLink(name), prose(errors[name].meaning)])
  return `# ${api.name}

${prose(reference.purpose, page)}

${table(
  ['', ''],
  [
    ['sender → receiver', reference.between],
    ['API key', String(api.key)],
    ['versions', versionsText(api)],
    ['[headers](headers.md)', headersText(api)],
  ],
)}

${rulesText(await ruleTitlesOf(api.name))}## Versions

${table(['version', 'change'], versions)}

## Request

${compactText(request.flexible, all)}${fieldTable(request.fields, all, reference.request.fields, page)}

## Response

${fieldTable(response.fields, all, reference.response.fields, page)}

## Errors

${errorsText(usual)}${clientTableText(api)}

## Example

${exampleText(api, example)}
`
}

const firstVersion = ({ request }: Api): number =>
  isEmpty(request.legacy) ? request.versions.min : request.legacy.min

function versionsText({ request }: Api): string {
  const { versions, legacy, advertised } = request
  const parts = [rangeOf(versions)]
  if (!isEmpty(legacy)) parts.push(`Kafka 3.9 also supported ${rangeOf(legacy)}`)
  if (advertised.max < versions.max) {
    parts.push(
      `Kafka 4.4 does not advertise ${rangeOf({ min: advertised.max + 1, max: versions.max })} yet`,
    )
  }
  return parts.join('; ')
}

function headersText(api: Api): string {
  const { min, max } = { min: firstVersion(api), max: api.request.versions.max }
  const over = (name: string, versionOf: (version: number) => number): string => {
    const [first, last] = [versionOf(min), versionOf(max)]
    if (first === last) return `${name} header ${first}`
    let change = min
    while (versionOf(change) === first) change++
    return `${name} header ${first}, or ${last} since version ${change}`
  }
  return [
    over('request', (version) => requestHeaderVersion(api.key, version)),
    over('response', (version) => responseHeaderVersion(api.key, version)),
  ].join('; ')
}

/** Describes which versions use compact types. */
function compactText(flexible: Versions, all: Versions): string {
  if (isEmpty(flexible)) return ''
  const since = flexible.min <= all.min ? 'In all versions' : `Since version ${flexible.min}`
  return `${since}, strings, arrays and bytes are [compact](types.md#compact-types) in both the request and the response.\n\n`
}

function rulesText(titles: readonly string[]): string {
  if (titles.length === 0) return ''
  return `## Rules\n\n${titles.map((title) => `- ${ruleLink(title)}`).join('\n')}\n\n`
}

function errorsText(usual: readonly string[][]): string {
  const general = 'Any request can also return the [general errors](error-codes.md).'
  if (usual.length === 0) return `This API has no specific errors. ${general}`
  return `${table(['error', 'meaning'], usual)}\n\n${general}`
}

function clientTableText({ name }: Api): string {
  if (SHARE_CONSUMER_APIS.includes(name)) {
    return ' [Share consumers](share-consumers.md#errors) has the action for each error.'
  }
  if (!errorRows.some(({ apis }) => apis.includes(name))) return ''
  return ' A transactional client follows [the table for transactions](exactly-once.md#errors).'
}

/** Renders the example frames as `samsa decode` prints them. */
function exampleText(api: Api, { version, request, response }: Example): string {
  const answered = { api: api.name, version }
  return `${frameText(request)}

The response, decoded with \`samsa decode --response-to ${api.name}:${version}\`:

${frameText(response, answered)}`
}

function frameText(frame: Buffer, answered?: RequestVersion): string {
  const sections = [...frameSections(frame, answered, {})]
  const explained = sections
    .flatMap((section) => [...sectionLines(section)])
    .join('\n')
    .trimEnd()
  return `\`\`\`text
${explained}
\`\`\`

<details><summary>in hex</summary>

\`\`\`text
${hexOf(frame)}
\`\`\`

</details>`
}

const hexOf = (bytes: Buffer): string => bytes.toString('hex').replace(/.{96}(?=.)/g, '$&\n')
