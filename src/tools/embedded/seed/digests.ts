import { createHash } from '../../../env/crypto.ts'
import { type SubjectSeed, schemaContent } from './schema-seed.ts'

export const contentDigest = (content: string | Uint8Array): string =>
  createHash('sha256').update(content).digest('base64')

export const jsonDigest = (json: unknown): string =>
  contentDigest(JSON.stringify(json, (_, value) => (value instanceof Map ? [...value] : value)))

/** @param digestOf returns the result for a referenced subject */
export function schemasDigest(
  { versions = [] }: SubjectSeed,
  digestOf: (subject: string) => string | undefined,
): string {
  const contents = versions.map(schemaContent)
  const references = contents.flatMap((content) => content.references)
  return jsonDigest([contents, references.map(({ subject }) => digestOf(subject))])
}
