// `samsa schemas check`.

import { absolutePath } from '../../../../env/disk/absolute-path.ts'
import { isDescriptorPath, namedPathType } from '../../../../env/disk/host-files.ts'
import { withAdvice } from '../../../../util/error-message.ts'
import { Formats } from '../../../schema-registry/formats.ts'
import type { CompatibilityLevel } from '../../../schema-registry/model.ts'
import { unlessAbsent } from '../../../schema-registry/registry-error.ts'
import {
  DEFAULT_LEVEL,
  requireSubject,
  reviewChange,
  reviewSubject,
} from '../../../schema-registry/review.ts'
import type { Review } from '../../../schema-registry/review-model.ts'
import { reviewLines } from '../../../schema-registry/review-text.ts'
import type { CommandContext, CommandOutput } from '../../context/command.ts'
import type { SchemaStore } from '../../context/schema-store.ts'
import { UsageError } from '../../parsing/usage.ts'
import { escapeControls } from '../../terminal/terminal.ts'
import type { SchemaFile } from '../common/schema-file.ts'
import {
  type checkOptions,
  loadFile,
  loadForSubject,
  parseLevel,
  parseVersion,
  withStore,
} from './options.ts'

type CheckCall = CommandContext<typeof checkOptions>

/** The options that only a subject has. */
const SUBJECT_OPTIONS = ['schema-registry', 'bootstrap', 'command-config', 'reference'] as const

export async function checkSchema(call: CheckCall): Promise<CommandOutput> {
  const text = call.value('level')
  const level = text === undefined ? undefined : parseLevel(text)
  if (comparesFiles(call)) return outputOf(call, await reviewFiles(call, level ?? DEFAULT_LEVEL))
  return withStore<typeof checkOptions>((_, store) => checkSubject(call, store, level))(call)
}

/** The subject of an import has the name of its file, so an existing file can also be meant as a subject. */
function comparesFiles(call: CheckCall): boolean {
  const [old, edited, version] = call.args as [string, string, string?]
  if (version !== undefined || SUBJECT_OPTIONS.some(call.isGiven)) return false
  if (isDescriptorPath(old) || /\.avsc$|^\.{0,2}\//i.test(old)) return true
  return namedPathType(old) === 'file' && absolutePath(old) !== absolutePath(edited)
}

async function reviewFiles(call: CheckCall, level: CompatibilityLevel): Promise<Review> {
  if (call.has('if-exists')) throw new UsageError('--if-exists requires a subject')
  const formats = new Formats()
  try {
    const edited = await loadFile(call, formats, call.args[1]!)
    const old = await loadFile(call, formats, call.args[0]!, { byDefault: edited.schemaType })
    return await reviewChange(formats, edited, [old], level)
  } finally {
    await formats.close()
  }
}

async function checkSubject(
  call: CheckCall,
  store: SchemaStore,
  level: CompatibilityLevel | undefined,
): Promise<CommandOutput> {
  const subject = call.args[0]!
  const version = parseVersion(call.args[2])
  const file = await loadForSubject(call, store)
  const existing = requireSubject(store.schemas, subject)
  if ((await unlessAbsent(existing)) === undefined) {
    const error: Error = await existing.catch((cause) => cause)
    if (!call.has('if-exists'))
      throw withAdvice(error, 'Nothing was compared. To accept a new subject, add --if-exists')
    const line = `Nothing was compared, because ${error.message}`
    const json = { isCompatible: true, comparisons: [], messages: [line] }
    return { json, lines: [escapeControls(line)] }
  }
  const review = await reviewSubject(store, subject, file, { version, level })
  // Another registry can check only its own level, and only a schema whose references it has.
  const isDecidable = store.isRemote && level === undefined && file.imports.size === 0
  return outputOf(call, isDecidable ? await withRegistryVerdict(call, store, file, review) : review)
}

/** Lets another registry decide, because it will accept or reject the schema by its own rules. */
async function withRegistryVerdict(
  call: CheckCall,
  { schemas }: SchemaStore,
  { content }: SchemaFile,
  review: Review,
): Promise<Review> {
  const query = { normalize: call.has('normalize') }
  for (const { version } of review.comparisons) {
    const verdict = await schemas.compatibility(call.args[0]!, version!, content, query)
    if (verdict.isCompatible) continue
    if (!review.isCompatible) return review
    return { ...review, isCompatible: false, registryMessages: verdict.messages }
  }
  return review.isCompatible ? review : { ...review, isCompatible: true, registryMessages: [] }
}

function outputOf(call: CheckCall, review: Review): CommandOutput {
  const lines = reviewLines(review)
  if (!review.isCompatible) call.setExitCode?.(1)
  const messages = review.isCompatible ? [] : lines.filter(Boolean).map((line) => line.trim())
  return { json: { ...review, messages }, lines: lines.map(escapeControls) }
}
