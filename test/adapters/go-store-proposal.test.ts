/** The Go store also conforms under `proposal`. Presubmit has room for one whole run, that of `go-store-whole`. */
import { testWholeRun } from '../support/go-store-run.js';

testWholeRun('proposal');
