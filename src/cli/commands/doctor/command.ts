import type { CommandForm } from '../../context/command.js'

export const doctorCommands: readonly CommandForm[] = [
  {
    words: 'doctor',
    help: 'List the problems of clients and groups with their remedies, and the recent failures. Exit with 1 if there are problems',
    run: async (call) => (await import('./doctor.js')).runDoctor(call),
  },
]
