//! The futures of one node. They run on the kit's thread, oldest first, so a run is deterministic.
use std::future::Future;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::Arc;
use std::task::{Context, Wake, Waker};

struct Woken(AtomicBool);

impl Wake for Woken {
    fn wake(self: Arc<Self>) {
        self.0.store(true, SeqCst);
    }
}

struct Task {
    /// The suite's name for it, if it is a call of a client.
    call: Option<String>,
    future: Pin<Box<dyn Future<Output = ()>>>,
    woken: Arc<Woken>,
}

#[derive(Default)]
pub struct Executor(Vec<Task>);

impl Executor {
    pub fn spawn(&mut self, call: Option<String>, future: impl Future<Output = ()> + 'static) {
        self.0.push(Task { call, future: Box::pin(future), woken: Arc::new(Woken(AtomicBool::new(true))) });
    }

    pub fn cancel(&mut self, call: &str) {
        self.0.retain(|task| task.call.as_deref() != Some(call));
    }

    /// Polls each task that was woken. False: there was none.
    pub fn poll(&mut self) -> bool {
        let mut polled = false;
        self.0.retain_mut(|task| {
            if !task.woken.0.swap(false, SeqCst) {
                return true;
            }
            polled = true;
            task.future.as_mut().poll(&mut Context::from_waker(&Waker::from(task.woken.clone()))).is_pending()
        });
        polled
    }
}
