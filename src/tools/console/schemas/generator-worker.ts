import { serveJobs } from '../../../env/threads/executor-thread.js'
import { generateJob } from '../../embedded/seed/threaded-generator.js'
import { exampleJob } from './example-job.js'

// The entry point of the worker that generates examples and seeds. The build embeds it in the package as a string.
serveJobs([exampleJob, generateJob])
