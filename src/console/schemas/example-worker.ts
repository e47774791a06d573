import { serveJobs } from '../../env/threads/executor-thread.js'
import { exampleJob } from './example-job.js'

// The entry point of the worker for the produce form's examples. The build embeds it in the package as a string.
serveJobs([exampleJob])
