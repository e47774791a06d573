import { type CommandForm, withOptions } from '../../context/command.ts'
import type { SchemaStore } from '../../context/schema-store.ts'
import { UsageError } from '../../parsing/usage.ts'
import { cell } from '../../terminal/table.ts'
import { parseLevel, registry, withStore } from './options.ts'

export const levelCommands: readonly CommandForm[] = [
  withOptions({
    words: 'schemas level',
    args: ['[SUBJECT]'],
    help: 'Print the compatibility level that applies to a subject (default: the global level)',
    options: registry,
    excessHint: 'to change the level, use samsa schemas set-level SUBJECT LEVEL',
    run: withStore(async (call, store) => {
      const [subject] = call.args
      if (subject !== undefined) await requireSubject(store, subject)
      const { compatibilityLevel: level } = await store.schemas.config(subject, {
        defaultToGlobal: true,
      })
      return { json: { subject: subject ?? null, level }, lines: [cell(level!)] }
    }),
  }),
  withOptions({
    words: 'schemas set-level',
    args: ['SUBJECT', '[LEVEL]'],
    help: 'Set the compatibility level of a subject: BACKWARD, FORWARD, FULL, those with _TRANSITIVE, or NONE',
    options: {
      global: { help: 'Set the level of all subjects that have none, and omit SUBJECT' },
      ...registry,
    },
    run: withStore(async (call, store) => {
      const isGlobal = call.has('global')
      if (call.args.length !== (isGlobal ? 1 : 2))
        throw new UsageError('expected SUBJECT LEVEL, or LEVEL with --global')
      const subject = isGlobal ? undefined : call.args[0]!
      const level = parseLevel(call.args.at(-1)!)
      if (subject !== undefined) await requireSubject(store, subject)
      await store.requireWritable()
      await store.schemas.updateConfig(subject, { compatibilityLevel: level })
      const owner = subject === undefined ? 'the global level' : `the level of ${cell(subject)}`
      return { json: { subject: subject ?? null, level }, lines: [`set ${owner} to ${level}`] }
    }),
  }),
]

async function requireSubject({ schemas }: SchemaStore, subject: string): Promise<void> {
  await (await import('../../../schema-registry/review.ts')).requireSubject(schemas, subject)
}
