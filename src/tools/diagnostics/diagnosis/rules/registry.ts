import type { Rule } from './rule.ts'

export const REGISTRY_RULES = {
  'missing-schema': {
    tone: 'bad',
    title: 'Schema is not in the registry',
    cause:
      'The client requests an id, a subject or a schema that this registry does not have. Ids differ between registries.',
    remedy:
      'Register the schema, or correct the id or subject in the client. Copy records from another cluster with their schemas.',
  },
  'rejected-schema': {
    tone: 'bad',
    title: 'Registry rejected a schema',
    cause: "The schema is invalid, or incompatible under the subject's compatibility level.",
    remedy: ({ subject, command }) => [
      subject !== undefined &&
        `To see the reason, append the schema's file to ${command('schemas check', [subject])}.`,
      'Correct the schema, or register it under another subject.',
    ],
  },
  'failed-registry-request': {
    tone: 'bad',
    title: 'Schema registry request failed',
    cause: 'The client is not authenticated, or the registry cannot serve its request.',
    remedy:
      "After 401, send a broker user's name and password. Otherwise, see the message in the client's log.",
  },
} as const satisfies Record<string, Rule>
