import { type AnyMessage, includes } from '../../../src/protocol/codec/index.ts'
import { ErrorCode, type ErrorName } from '../../../src/protocol/errors.ts'
import { explainRequest } from '../../../src/tools/capture/explain/explain.ts'
import {
  apiExample,
  type ErrorReference,
  errorReference,
  messageReference,
} from '../../../src/tools/protocol-reference/index.ts'
import { isEmpty, rangeOf } from './api-page.ts'
import { fieldTable } from './fields.ts'
import { errorHeading, errorLink, prose, table } from './markdown.ts'

const names = Object.keys(ErrorCode) as ErrorName[]

export async function errorPage(intro: string): Promise<string> {
  const errors = await errorReference()
  const sections = names.map((name) => {
    const { meaning, cause, reaction } = errors[name]
    const facts = [`- Client behavior: ${prose(reaction)}`]
    if (cause !== '') facts.unshift(`- Typical cause: ${prose(cause)}`)
    return `### ${errorHeading(name)}\n\n${prose(meaning)}\n\n${facts.join('\n')}`
  })
  const rows = names.map((name) => [
    String(ErrorCode[name]),
    errorLink(name),
    retriable(errors[name]),
    prose(errors[name].meaning),
  ])
  return `${intro}

${table(['code', 'name', 'retriable', 'meaning'], rows)}

## Causes and handling

${sections.join('\n\n')}
`
}

const retriable = (error: ErrorReference): string => (error.retriable ? 'yes' : '')

/** Renders a section with the purpose and fields of each message. */
export async function messageSections(
  messages: readonly AnyMessage[],
  page: string,
  level = '##',
): Promise<string> {
  const sections = await Promise.all(
    messages.map(async ({ name, key, versions, flexible, fields }) => {
      const { purpose, fields: texts } = (await messageReference(name))!
      const facts = [
        key >= 0 ? `type ${key}` : '',
        `version${versions.min === versions.max ? '' : 's'} ${rangeOf(versions)}`,
      ]
      if (isEmpty(flexible)) facts.push('never [compact](types.md#compact-types)')
      else if (!includes(flexible, versions.min)) {
        facts.push(`[compact](types.md#compact-types) since version ${flexible.min}`)
      }
      return `${level} ${name}

${prose(purpose)}

${lineOf(facts)}

${fieldTable(fields, versions, texts, page)}`
    }),
  )
  return sections.join('\n\n')
}

function lineOf(facts: readonly string[]): string {
  const line = facts.filter((fact) => fact !== '').join(', ')
  return `${line.charAt(0).toUpperCase()}${line.slice(1)}.`
}

/** Renders the fields of a record batch in wire order. */
export async function recordBatchTable(): Promise<string> {
  const { request } = (await apiExample('Produce'))!
  const records = explainRequest(request.subarray(4)).parts.find(({ type }) => type === 'records')
  const { fields } = (await messageReference('RecordBatch'))!
  const types = new Map<string, string>(
    records!.inside!.parts.map(({ path, type }) => [
      path.replace(/\[\d+\]/g, '').slice('batches.'.length),
      type,
    ]),
  )
  for (const parent of ['records', 'records.headers']) {
    types.set(parent, 'sequence')
    for (const name of ['key', 'value']) {
      types.set(`${parent}.${name}Length`, 'varint')
      types.set(`${parent}.${name}`, 'raw bytes')
    }
  }
  return table(
    ['field', 'type', 'description'],
    Object.entries(fields).map(([path, text]) => {
      const parts = path.split('.')
      const indent = '&emsp;'.repeat(parts.length - 1)
      return [`${indent}\`${parts.at(-1)}\``, types.get(path)!, prose(text)]
    }),
  )
}

export async function legacyMessageTable(): Promise<string> {
  const { fields } = (await messageReference('LegacyMessage'))!
  const types: Record<string, string> = {
    offset: 'int64',
    messageSize: 'int32',
    crc: 'uint32',
    magic: 'int8',
    attributes: 'int8',
    timestamp: 'int64',
    keyLength: 'int32',
    valueLength: 'int32',
  }
  return table(
    ['field', 'type', 'description'],
    Object.entries(fields).map(([name, text]) => [
      `\`${name}\``,
      types[name] ?? 'raw bytes',
      prose(text),
    ]),
  )
}
