// The template of `samsa generate` and `samsa import`.

import { textOf } from '../../../../util/text.ts'
import type { TemplateOptions } from '../../../record-io/generate/model.ts'
import type { CommandContext } from '../../context/command.ts'
import { readSchemaFile } from '../../context/schema-store.ts'
import { UsageError } from '../../parsing/usage.ts'
import type { templateOptions } from './options.ts'

type TemplateCall = CommandContext<typeof templateOptions>

const MAX_TEMPLATE_BYTES = 16 * 2 ** 20

/** Returns the argument of either template option. */
export const templateArgument = (call: TemplateCall): string | undefined =>
  call.value('template') ?? call.value('record-template')

/** Reads the template, whose option names a file or stdin, or is JSON itself. @throws UsageError */
export async function readTemplate(call: TemplateCall): Promise<TemplateOptions> {
  const isRecordTemplate = call.isGiven('record-template')
  if (isRecordTemplate && call.isGiven('template')) {
    throw new UsageError('--template cannot be used with --record-template')
  }
  return { template: await templateText(call), isRecordTemplate }
}

async function templateText(call: TemplateCall): Promise<string | undefined> {
  const given = templateArgument(call)
  if (given === undefined || /^\s*[{["]/.test(given)) return given
  if (given !== '-') return readSchemaFile(given)
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of call.input()) {
    chunks.push(chunk)
    bytes += chunk.length
    if (bytes > MAX_TEMPLATE_BYTES) throw new Error('the template on stdin is too large')
  }
  return textOf(Buffer.concat(chunks))
}
