import { ApiKey, type ApiName } from '../../protocol/api-keys.ts'
import { apis } from '../../protocol/apis.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import type { Conversation } from './conversations.ts'
import type { Example } from './examples/example.ts'
import type { ApiReference, DataReference, ErrorReference, RuleChapter } from './types.ts'

export type { Conversation } from './conversations.ts'
export type { Example } from './examples/example.ts'
export type { ApiReference, DataReference, ErrorReference, MessageReference } from './types.ts'

/**
 * Describes an API, its versions and its fields.
 *
 * @throws RangeError if the API has no supported versions
 */
export async function apiReference(name: ApiName): Promise<ApiReference> {
  const [{ apiTexts }, { fieldReference }] = await Promise.all([
    import('./apis.ts'),
    import('./fields.ts'),
  ])
  const api = apis.get(ApiKey[name])
  const texts = apiTexts[name]
  if (api === undefined || texts === undefined)
    throw new RangeError(`${name} has no supported versions`)
  return {
    ...texts,
    request: { fields: fieldReference(api.request.fields, texts.request) },
    response: { fields: fieldReference(api.response.fields, texts.response) },
  }
}

/** Describes each error code: its meaning, its typical cause and how clients handle it. */
export async function errorReference(): Promise<{ readonly [name in ErrorName]: ErrorReference }> {
  return (await import('./errors.ts')).errorReferences
}

/**
 * Describes a message that is not a request or response, such as a header, an internal topic record or
 * a consumer subscription. `RecordBatch` and `LegacyMessage` are the record formats.
 *
 * @returns undefined if no schema has this name
 */
export async function messageReference(name: string): Promise<DataReference | undefined> {
  return (await import('./messages.ts')).dataReference(name)
}

/** Returns an example request and response as complete frames in the latest version. */
export async function apiExample(name: ApiName): Promise<Example | undefined> {
  return (await import('./examples.ts')).examples[name]
}

/** Returns the glossary: `epoch`, `high watermark`, `ISR` and so on. */
export async function termReference(): Promise<{ readonly [term: string]: string }> {
  return (await import('./terms.ts')).terms
}

/** Returns the request flows of common tasks, such as producing, consuming and authenticating. */
export async function conversationReference(): Promise<readonly Conversation[]> {
  return (await import('./conversations.ts')).conversations
}

/** Returns the rules that clients and brokers follow, such as those of sequence numbers and fetch sessions. */
export async function ruleReference(): Promise<readonly RuleChapter[]> {
  return (await import('./rules.ts')).ruleChapters
}

/** Returns the titles of the rules that apply to an API. */
export async function ruleTitlesOf(name: ApiName): Promise<readonly string[]> {
  const rules = (await ruleReference()).flatMap((chapter) => chapter.rules)
  return rules.filter((rule) => rule.apis.includes(name)).map(({ title }) => title)
}
