"""Plays the trial plant: it counters each job, signs for the material, reports the work at once and sends the parts.

Never run it in a real alliance, because it reports work that nobody has done.
"""

from contextlib import suppress

from millpool import Client, WrongStatus, v1


def answer(client: Client, todo: v1.Todo) -> None:
    request = v1.ActRequest(booking_id=todo.booking_id, subject_id=todo.subject_id)
    match todo.kind:
        case v1.TODO_KIND_REVIEW_JOB:
            request.action = v1.ACTION_COUNTER
            request.amount_fen = 5000
            request.text = "The part needs soft jaws"
        case v1.TODO_KIND_RECEIVE:
            request.action = v1.ACTION_RECEIVE
        case v1.TODO_KIND_SEND:
            request.action = v1.ACTION_SEND
        case _:
            return

    fulfilment = client.act(request).fulfilment
    if request.action == v1.ACTION_RECEIVE:
        for job in fulfilment.jobs:
            report_work(client, job)


def report_work(client: Client, job: v1.PlantJob) -> None:
    """Such fast work is implausible, so the reports need `confirmed`. Without a start, the planned time is paid."""
    for step in job.assignments:
        finished = v1.OperationFinished(booking_id=job.booking_id, operation=step.operation, pieces_good=job.quantity)
        client.report_work(v1.ReportWorkRequest(machine_id=step.machine_id, finished=finished, confirmed=True))


def main() -> None:
    with Client.from_env() as client:
        for event in client.events():
            for todo in event.todos:
                with suppress(WrongStatus):  # The step was taken meanwhile.
                    answer(client, todo)


if __name__ == "__main__":
    main()
