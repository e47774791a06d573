import { type CommandForm, withOptions } from '../../context/command.ts'
import { doctorOptions } from './options.ts'

export const doctorCommands: readonly CommandForm[] = [
  withOptions({
    words: 'doctor',
    help: 'List problems with their remedies, what each recent client did, and the recent failures. Exit with 1 if there are problems',
    options: doctorOptions,
    run: async (call) => (await import('./doctor.ts')).runDoctor(call),
  }),
]
