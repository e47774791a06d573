// Generates docs/troubleshooting/problems.md from the rules of the diagnosis.
import { CLIENT_SETTINGS } from '../../src/tools/diagnostics/diagnosis/rules/remedies/client-settings.ts'
import {
  type RemedyFacts,
  writeRemedy,
} from '../../src/tools/diagnostics/diagnosis/rules/remedies/remedy.ts'
import type { Rule } from '../../src/tools/diagnostics/diagnosis/rules/rule.ts'
import { RULES } from '../../src/tools/diagnostics/diagnosis/rules/rules.ts'

const HEAD = `# Problems and notes

[\`samsa doctor\`](../guides/development/doctor.md), the console and the report of a failed test show these [problems](#problems) and
[notes](#notes). Search this page for a title, or for the id that \`samsa doctor\` prints in brackets.

This page has placeholders such as \`TOPIC\`, and the setting names of the Java client. A diagnosis has complete commands, quoted for a
POSIX shell, and uses [your library's names](#client-settings) if it can identify the library.

\`npm run problems\` generates this page from the code.`

const AFTER_A_REMEDY = `## After a remedy

Run the client again. A problem ends when later requests show that its cause is gone, such as a join with a longer session timeout.

The broker cannot always be sure that the corrected client is the one that failed:

- **The remedy changes a name,** such as the topic. If a client with the same \`client.id\` then works, the problem becomes a note
  whose title ends with "(possibly fixed)".
- **The client has a default id,** such as \`kafkajs\` or \`rdkafka\`, which other applications share. A SASL error, a wrong name or fencing then
  remains a problem, unless a consumer's group or a fenced producer's transactional id identifies the client. Set \`client.id\` to avoid this.
- **The connection failed before it sent a client id,** as with a TLS mismatch. The problem remains.
- **Acknowledged records were discarded.** The problem remains, because they are still missing.

A remaining problem ends ten minutes after the last failure, or when you restart samsa. If the count in its evidence no longer grows
when you run the client, the remedy has worked.`

const PLACEHOLDERS: RemedyFacts = {
  groupId: 'GROUP',
  topics: ['TOPIC'],
  transactionalId: 'TRANSACTIONAL-ID',
  partition: 'PARTITION',
  offset: 'N',
  nextOffset: 'N+1',
  configValue: 'VALUE',
  acls: [
    {
      principal: 'USER',
      operations: ['READ'],
      resourceType: 'TOPIC',
      resourceName: 'TOPIC',
      patternType: 'LITERAL',
    },
  ],
  subject: 'SUBJECT',
}

const CONSOLE_NOTES: readonly string[] = [
  'empty-topic',
  'only-aborted',
  'records-deleted',
  'records-elsewhere',
]

/** Returns the page, with the problems before the notes. */
export function problems(): string {
  const rules: [string, Rule][] = Object.entries(RULES)
  return `${[
    HEAD,
    AFTER_A_REMEDY,
    '## Problems',
    '`samsa doctor` exits with 1 if it finds any of these.',
    ...rules.filter(([, { tone }]) => tone !== 'info').map(formatEntry),
    '## Notes',
    'A note describes a state that may be intended. Apply its remedy only if you did not expect that state.',
    ...rules.filter(([, { tone }]) => tone === 'info').map(formatEntry),
    '## Client settings',
    'A library is identified by the software name that it sends, by its default client id, or, for kafkajs, by its assignor.\nNestJS also has the settings of kafkajs, and Spring Boot those of Java. Any other library that a row omits has no such setting.',
    settingsTable(),
  ].join('\n\n')}\n`
}

function settingsTable(): string {
  const rows = Object.entries(CLIENT_SETTINGS).map(([setting, names]) => {
    const others = Object.entries(names).map(([library, name]) => `${library}: \`${name}\``)
    return `| \`${setting}\` | ${others.join('<br>')} |`
  })
  return ['| Java | other libraries |', '| --- | --- |', ...rows].join('\n')
}

function formatEntry([id, { title, cause, remedy }]: [string, Rule]): string {
  return [
    `### ${title}`,
    '',
    `- **Id:** \`${id}\``,
    ...(CONSOLE_NOTES.includes(id)
      ? [
          "- **Shown:** only on the console's Clients page. `samsa doctor` states it in the client's sentence.",
        ]
      : []),
    `- **Cause:** ${cause}`,
    `- **Remedy:** ${writeRemedy(remedy, PLACEHOLDERS, [])}`,
  ].join('\n')
}
