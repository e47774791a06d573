import { serveJobs } from '../../../env/threads/executor-thread.ts'
import { generateJob } from '../../embedded/seed/threaded-generator.ts'
import { exampleJob } from './example-job.ts'

// The entry point of the worker that generates examples and seeds. The build embeds it in the package as a string.
serveJobs([exampleJob, generateJob])
