import { apis } from '../../../src/protocol/apis.ts'
import {
  apiReference,
  conversationReference,
  termReference,
} from '../../../src/tools/protocol-reference/index.ts'
import { otherMessages } from '../../../src/tools/protocol-reference/messages.ts'
import { apiPage, rangeOf } from './api-page.ts'
import { errorPage, legacyMessageTable, messageSections, recordBatchTable } from './data-pages.ts'
import { exactlyOncePage } from './exactly-once-page.ts'
import { fileOf, prose, table } from './markdown.ts'
import { rulePage } from './rule-page.ts'
import { shareConsumerPage } from './share-consumer-page.ts'
import * as intros from './texts.ts'

/** Renders the pages of docs/protocol, by file name. */
export async function protocolPages(): Promise<ReadonlyMap<string, string>> {
  const pages = new Map<string, string>()
  pages.set('README.md', await index())
  for (const api of apis.values()) pages.set(fileOf(api.name), await apiPage(api))
  pages.set('types.md', intros.types)
  pages.set('rules.md', await rulePage(intros.rules))
  pages.set('exactly-once.md', exactlyOncePage())
  pages.set('share-consumers.md', shareConsumerPage())
  pages.set('terms.md', await termPage())
  pages.set('conversations.md', await conversationPage())
  pages.set(
    'headers.md',
    await withMessages(intros.headers, 'headers.md', [['', otherMessages.headers]]),
  )
  pages.set(
    'record-batches.md',
    `${intros.recordBatches}

${await recordBatchTable()}

${intros.oldMessages}

${await legacyMessageTable()}

${intros.controlRecords}

${await messageSections(otherMessages.control, 'record-batches.md', '###')}
`,
  )
  pages.set('error-codes.md', await errorPage(intros.errors))
  pages.set(
    'metadata-log.md',
    await withMessages(intros.metadataLog, 'metadata-log.md', [['', otherMessages.metadataLog]]),
  )
  pages.set(
    'internal-topics.md',
    await withMessages(intros.internalTopics, 'internal-topics.md', [
      [intros.groups, otherMessages.groups],
      [intros.transactions, otherMessages.transactions],
      [intros.shareState, otherMessages.shareState],
      [intros.tieredStorage, otherMessages.tieredStorage],
    ]),
  )
  pages.set(
    'other-data.md',
    await withMessages(intros.otherData, 'other-data.md', [
      [intros.embedded, otherMessages.embedded],
      [intros.files, otherMessages.files],
    ]),
  )
  return pages
}

type Group = readonly [heading: string, messages: Parameters<typeof messageSections>[0]]

async function withMessages(
  intro: string,
  page: string,
  groups: readonly Group[],
): Promise<string> {
  const parts = [intro]
  for (const [heading, messages] of groups) {
    if (heading !== '') parts.push(heading)
    parts.push(await messageSections(messages, page, heading === '' ? '##' : '###'))
  }
  return `${parts.join('\n\n')}\n`
}

async function index(): Promise<string> {
  const rows = await Promise.all(
    [...apis.values()].map(async ({ key, name, request }) => {
      const { purpose } = await apiReference(name)
      const [first] = purpose.split(/(?<=[.]) /)
      return [
        String(key),
        `[${name}](${fileOf(name)})`,
        rangeOf(request.versions),
        prose(first!, fileOf(name)),
      ]
    }),
  )
  return `${intros.index}

${table(['key', 'API', 'versions', 'purpose'], rows)}
`
}

async function termPage(): Promise<string> {
  const rows = Object.entries(await termReference()).map(([term, text]) => [term, prose(text)])
  return `${intros.terms}

${table(['term', 'definition'], rows)}
`
}

async function conversationPage(): Promise<string> {
  const sections = (await conversationReference()).map(({ title, about, steps }) => {
    const rows = steps.map(([api, text]) => [`[${api}](${fileOf(api)})`, prose(text)])
    return `## ${title}\n\n${prose(about)}\n\n${table(['request', 'purpose'], rows)}`
  })
  return `${intros.conversations}\n\n${sections.join('\n\n')}\n`
}
