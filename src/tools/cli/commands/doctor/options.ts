import type { CommandContext } from '../../context/command.ts'
import type { Options } from '../../parsing/options.ts'

export const doctorOptions = {
  client: { value: 'ID', help: 'Show everything about this client id (repeatable)' },
  group: { value: 'GROUP', help: 'Show everything about this group (repeatable)' },
  topic: { value: 'TOPIC', help: 'Show everything about this topic (repeatable)' },
  all: { help: 'List all clients, notes and failures, with their details' },
} satisfies Options

export type DoctorCall = CommandContext<typeof doctorOptions>
