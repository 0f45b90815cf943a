"""What is made of stored results.

course          a student's results in all labs, put together by identity
gradebook       the CSV file, and Canvas's gradebook, which roster reads
outcomes        how the tests of a lab went for a student, read quickly
report          pages: overview (with its facts) is of the class, student_page (with its
                pieces) of one student; studentview decides what students see
outdated        grades that today's tests would give anew
leaderboard, diff, junit
"""
