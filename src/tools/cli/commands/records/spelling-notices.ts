// Notices about spellings that have another effect in the tool from which they come.

import type { CommandContext } from '../../context/command.ts'
import { UsageError } from '../../parsing/usage.ts'
import type { ProduceCall, ReadCall } from './options.ts'

/** kafkactl's options for the parts of a record, with the format tokens that print them. */
const PRINT_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  '--print-keys': ['%k'],
  '--print-headers': ['%h'],
  '--print-partitions': ['%p'],
  '--print-timestamps': ['%T', '%d'],
}
/** kafkactl's flag `-k`, combined with its flags `-b` and `-e`. */
const COMBINED_KEY_FLAG = /^-e?k(b|e|be|eb)$/

/** @param format the format of the output, unless it is a table or JSON */
export function notifyReadSpellings(call: ReadCall, format: string | undefined): void {
  for (const arg of call.written) {
    const key = COMBINED_KEY_FLAG.exec(arg)?.[1]
    if (key === undefined) continue
    throw new UsageError(
      `${arg} is ambiguous. To select the key '${key}', write --key ${key}. To print keys, use --format '%k %s\\n'`,
    )
  }
  for (const [option, tokens] of Object.entries(PRINT_OPTIONS)) {
    const isPrinted = format === undefined || tokens.some((token) => format.includes(token))
    if (isPrinted || !call.written.includes(option)) continue
    const place = call.isGiven('format') ? 'with this format' : 'in a pipe'
    call.notify(`${option} has no effect ${place}; use --format '${tokens[0]} %s\\n'`)
  }
  if (call.written.includes('--read-committed') && call.has('uncommitted')) {
    call.notify('--read-committed has no effect with --uncommitted')
  }
}

const isKcatProducer = (call: CommandContext): boolean => call.written.includes('-P')

export function notifyKcatPartitioner(call: ProduceCall): void {
  const hasKeys = call.isGiven('key') || call.isGiven('key-separator')
  if (!isKcatProducer(call) || !hasKeys || call.isGiven('partition')) return
  call.notify(
    'keys are hashed as in the Java client; kcat selects the same partitions only with -X partitioner=murmur2_random',
  )
}

/** Returns a function that reports the first blank line that kcat would skip. */
export function blankLineNotifier(call: CommandContext): () => void {
  let isPending = isKcatProducer(call)
  return () => {
    if (!isPending) return
    isPending = false
    call.notify('blank lines are produced as records, whereas kcat skips them')
  }
}
